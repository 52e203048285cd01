"""The member of a share group. It has the same parts as client/share of the C++ library."""
