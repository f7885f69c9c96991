#!/bin/bash
# storage_guard: the test lost_source, while the target's service hangs. Only the guard can then
# keep the storage under the guest.
FREEZES_SERVICE=yes exec "$(dirname "$0")/lost_source_test.sh" "$@"
