"""Adds the descriptors of the files in proto/ to the package while it is built."""

import pathlib
import shutil
import subprocess
import sys

from setuptools import setup
from setuptools.command.build_py import build_py

PROTOS = pathlib.Path(__file__).resolve().parents[2] / "proto"


def protoc() -> list[str]:
    """Returns the command that runs the protobuf compiler."""
    if shutil.which("protoc"):
        return ["protoc"]
    try:
        import grpc_tools
    except ImportError:
        sys.exit("protoc is missing; install Debian's protobuf-compiler, or grpcio-tools")
    included = pathlib.Path(grpc_tools.__file__).parent / "_proto"
    return [sys.executable, "-m", "grpc_tools.protoc", f"-I{included}"]


class BuildWithDescriptors(build_py):
    """Copies the modules, and writes the descriptors to conclave/_base/api.desc."""

    def run(self) -> None:
        super().run()
        files = sorted(str(path) for path in PROTOS.glob("conclave/v1/*_service.proto"))
        if not files:
            sys.exit(f"{PROTOS} has no .proto files; build the package from a clone of Conclave")
        subprocess.run([*protoc(), f"-I{PROTOS}", "--include_imports",
                        f"--descriptor_set_out={self.build_lib}/conclave/_base/api.desc", *files],
                       check=True)


setup(cmdclass={"build_py": BuildWithDescriptors})
