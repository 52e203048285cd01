"""Prints a software bill of materials in the format CycloneDX 1.5.

    sbom.py VERSION <PACKAGES

Each line of the input describes a Debian package, with these fields and tabs between them: name,
version, architecture, source package, and the version of the source package."""

import datetime
import json
import os
import platform
import sys
from urllib.parse import quote


def debian_component(line, release):
    name, version, architecture, source, source_version = line.rstrip("\n").split("\t")
    # Debian reports vulnerabilities for source packages. Scanners read them from "upstream".
    url = (f"pkg:deb/debian/{quote(name)}@{quote(version)}?arch={architecture}&distro=debian-{release}"
           f"&upstream={quote(f'{source}@{source_version}')}")
    return {"type": "library", "bom-ref": url, "supplier": {"name": "Debian"}, "name": name,
            "version": version, "purl": url}


def main():
    release = platform.freedesktop_os_release()["VERSION_ID"]
    libraries = [debian_component(line, release) for line in sys.stdin]
    time = datetime.datetime.fromtimestamp(int(os.environ["SOURCE_DATE_EPOCH"]), datetime.timezone.utc)
    conclave = {"type": "application", "bom-ref": "conclave", "name": "conclave", "version": sys.argv[1]}
    print(json.dumps({
        "bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
        "metadata": {"timestamp": time.isoformat(), "component": conclave},
        "components": [{"type": "operating-system", "name": "debian", "version": release}, *libraries],
        "dependencies": [{"ref": "conclave", "dependsOn": [library["bom-ref"] for library in libraries]}],
    }, indent=2))


if __name__ == "__main__":
    main()
