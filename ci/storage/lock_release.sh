# shellcheck shell=bash
# ci/storage/lock_release.sh: xvm lock-release on the hosts of the storage lab.

# lock_release WORD...: on n1, which may log in to the NFS server only for that long.
lock_release() {
  local code=0
  if [[ $(<"$XVM_LAB/cluster/storage") == nfs4 ]]; then
    ci/lab shell n1 sh -ec 'umask 077 && cat >.ssh/id_ed25519
      ssh-keyscan -t ed25519 nas >.ssh/known_hosts 2>/dev/null' <"$XVM_LAB/image/key"
  fi
  ci/lab shell n1 xvm lock-release "$@" </dev/null || code=$?
  ci/lab shell n1 sh -c 'rm -f .ssh/id_ed25519; sync' </dev/null
  ci/lab shell n2 sync </dev/null
  return "$code"
}
