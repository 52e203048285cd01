"""Writes the tar file that tools/install unpacks: include/, lib/, and files for CMake and pkg-config.

usage: pack.py DESCRIPTION.json OUTPUT.tar      package.bzl writes the description
"""

import io
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile

INCLUDE = re.compile(r'^(\s*#\s*include\s*)"([^"]+)"', re.MULTILINE)
TARGETS = {
    "ConclaveConfig.cmake": ("lib/cmake/Conclave/ConclaveConfig.cmake", ";"),
    "ConclaveConfigVersion.cmake": ("lib/cmake/Conclave/ConclaveConfigVersion.cmake", ";"),
    "conclave.pc": ("lib/pkgconfig/conclave.pc", " "),
}


def installed_name(name):
    """Returns the name by which other programs include a header. All names begin with "conclave/",
    so that they cannot collide with the headers of a program or of another library."""
    return name if name.startswith("conclave/") else "conclave/" + name


def collect_headers(available, public):
    """Returns the contents of the public headers and of all headers that they include.

    `available` maps the name in an #include to the path of the file."""
    contents = {}
    waiting = list(public)
    while waiting:
        name = waiting.pop()
        if installed_name(name) in contents:
            continue
        with open(available[name], encoding="utf-8") as file:
            text = file.read()
        waiting += [included for _, included in INCLUDE.findall(text) if included in available]
        contents[installed_name(name)] = INCLUDE.sub(
            lambda match: '%s"%s"' % (match[1], installed_name(match[2])
                                      if match[2] in available else match[2]), text)
    return contents


def merge_archives(archives):
    """Returns a static library with the object files of all `archives`."""
    with tempfile.TemporaryDirectory() as directory:
        merged = os.path.join(directory, "libconclave.a")
        script = [f"create {merged}", *(f"addlib {archive}" for archive in archives), "save", "end"]
        subprocess.run(["ar", "-M"], input="\n".join(script), text=True, check=True)
        with open(merged, "rb") as file:
            return file.read()


def main(description, output):
    with open(description, encoding="utf-8") as file:
        package = json.load(file)

    def include_name(path):
        # Generated headers are in proto/, which is an include directory.
        return path[len("proto/"):] if path.startswith("proto/") else path

    headers = collect_headers(
        {include_name(name): path for name, path in package["headers"].items()},
        [include_name(name) for name in package["public_headers"]])
    files = {"include/" + name: text.encode() for name, text in headers.items()}
    files["lib/libconclave.a"] = merge_archives(package["archives"])
    with open(package["release"], encoding="utf-8") as file:
        # With a tilde, pkg-config sorts a release candidate before its release. CMake ignores the suffix.
        version = re.search(r'\.version = "([^"]+)"', file.read())[1].replace("-", "~")
    for name, path in package["templates"].items():
        target, separator = TARGETS[name]
        with open(path, encoding="utf-8") as file:
            text = file.read().replace("@LINK_FLAGS@", separator.join(package["link_flags"]))
        files[target] = text.replace("@VERSION@", version).encode()

    with tarfile.open(output, "w") as tar:
        for name, content in sorted(files.items()):
            member = tarfile.TarInfo(name)
            member.size = len(content)
            tar.addfile(member, io.BytesIO(content))


if __name__ == "__main__":
    main(*sys.argv[1:])
