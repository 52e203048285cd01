# The file system of a leader becomes read-only while nobody writes to it.
exec bash "$(dirname "$0")/read_only_disk_test.sh" --idle
