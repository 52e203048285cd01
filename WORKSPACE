workspace(name = "conclave")

# Bazel downloads these rule sets unless they are defined here. docs/building.md explains each of them.
local_repository(
    name = "bazel_skylib",
    path = "/usr/share/bazel/tools/skylib",
)

local_repository(
    name = "rules_python",
    path = "third_party/rules_python",
)

local_repository(
    name = "rules_java",
    path = "/usr/share/bazel/rules/java",
)

local_repository(
    name = "rules_proto",
    path = "/usr/share/bazel/rules/proto",
)

local_repository(
    name = "platforms",
    path = "/usr/share/bazel/platforms",
)

local_repository(
    name = "rules_cc",
    path = "third_party/rules_cc",
)

new_local_repository(
    name = "remote_coverage_tools",
    build_file_content = """
filegroup(
    name = "coverage_report_generator",
    visibility = ["//visibility:public"],
)
""",
    path = "third_party/rules_cc",
)

load("//third_party/bazel:libraries.bzl", "libraries")

libraries(name = "libraries")

load("//third_party/bazel:installed_versions.bzl", "installed_versions")

# A precompiled header is valid only for the compiler and the headers from which it was made.
installed_versions(
    name = "installed",
    packages = [
        "clang-19",
        "libabsl-dev",
        "libc6-dev",
        "libgoogle-glog-dev",
        "libgtest-dev",
        "libprotobuf-dev",
        "libstdc++-*-dev",
        "linux-libc-dev",
    ],
)

# Debian's libraries. Their headers are on the compiler's default path, so the targets contain only
# linker flags.
new_local_repository(
    name = "system",
    build_file = "//third_party:system.BUILD",
    path = "third_party/rules_cc",
)
