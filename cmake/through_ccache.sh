#!/bin/sh
# cmake/through_ccache.sh COMPILER ARGUMENT...: ccache, set up for precompiled headers.
# Depend mode spares a miss the preprocessor, and FILE.sum the hashing of a header of 150 MB.
export CCACHE_DEPEND=1 CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=1
output='' previous=''
for word; do
  [ "$previous" != -o ] || output=$word
  previous=$word
done
case $output in
  *.gch | *.pch) rm -f "$output.sum" && ccache "$@" && b2sum <"$output" >"$output.sum" ;;
  *) exec ccache "$@" ;;
esac
