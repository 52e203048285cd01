"""Generates the C++ code for Kafka's messages.

usage: generate.py DEFINITIONS_DIRECTORY OUTPUT_DIRECTORY

The output directory stands for common/data/kafka in the paths of includes."""

import glob
import os
import sys

sys.dont_write_bytecode = True
import functions  # noqa: E402
import reflection  # noqa: E402
import structs  # noqa: E402
import tables  # noqa: E402
from definitions import DefinitionError, read_definition, read_table  # noqa: E402


def generate(directory):
    """Returns the text of each generated file by its path."""
    definitions = [read_definition(path) for path in sorted(glob.glob(f"{directory}/*.def"))]
    errors = read_table(f"{directory}/error_codes.txt")
    keys = read_table(f"{directory}/api_keys.txt")
    files = {
        "api_key.h": tables.api_key_header(keys),
        "error_code.h": tables.error_code_header(errors),
        "tables.cc": tables.source(errors, keys, definitions),
        "testing/reflection.h": reflection.header(definitions),
    }
    for definition in definitions:
        files[f"messages/{definition.stem}.h"] = structs.header(definition)
        files[f"messages/{definition.stem}.cc"] = functions.source(definition)
    return files


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    try:
        files = generate(sys.argv[1])
    except DefinitionError as error:
        sys.exit(str(error))
    for name, text in files.items():
        path = os.path.join(sys.argv[2], name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)


if __name__ == "__main__":
    main()
