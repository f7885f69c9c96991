#!/bin/sh
# ci/tests/version_test.sh PROGRAM VERSION: what the program prints for --version.
said=$("$1" --version) || exit 1
echo "$said"
[ "$said" = "${1##*/} (ha-xvm) $2" ]
