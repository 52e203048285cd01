"""Generates the C++ constants for the methods of the services, and the lists of their routes.

usage: generate_methods.py PACKAGE OUTPUT_DIRECTORY NAME_service.proto...

It writes NAME_methods.h for each file, and routes.h. PACKAGE is the folder in their #include lines.
"""

import os
import re
import sys

SERVICE = re.compile(r"^service (\w+) \{(.*?)^\}", re.MULTILINE | re.DOTALL)
SIGNATURE = re.compile(r"(\w+)\s*\(\s*(?:stream )?(\w+)\)\s*returns\s*\(\s*(?:stream )?(\w+)\)")
ROUTE = re.compile(r"option \(route\) = \{[^}]*\bto: (\w+)")
# The services whose paths have another name; see peer_service.proto.
PATH_NAMES = {"LinkPeerService": "LinkService"}
LISTED_ROUTES = ["ACTIVE_CONTROLLER", "COORDINATOR", "SHARDS_OF_ITEMS", "ALL_SHARDS", "CHOSEN_SHARDS"]


def methods(path, text):
    """Yields the service, the name, the request, the response and the route of each method."""
    for service, body in SERVICE.findall(text):
        for declaration in re.split(r"\brpc\s+", body)[1:]:
            signature, route = SIGNATURE.match(declaration), ROUTE.search(declaration)
            if not (signature and route and "option (access)" in declaration):
                sys.exit(f"{path}: declare the method {declaration.split('(')[0]} like the others, with "
                         "the options (access) and (route). access.proto explains both.")
            yield service, *signature.groups(), route[1]


def write_header(directory, name, includes, lines):
    with open(os.path.join(directory, name + ".h"), "w", encoding="utf-8") as file:
        print("// generate_methods.py has written this file.", "#pragma once",
              *(f'#include "{header}"' for header in sorted(includes)),
              f"namespace conclave::{name} {{", *lines, "}", sep="\n", file=file)


def main(package, directory, *paths):
    routes = {route: [] for route in LISTED_ROUTES}
    routed_headers = set()
    for path in paths:
        with open(path, encoding="utf-8") as file:
            text = re.sub(r"//.*", "", file.read())
        base = os.path.basename(path).removesuffix(".proto")
        namespace = base.replace("_service", "_methods")
        messages = re.findall(r'import "(.*)\.proto"', text)
        if "\nmessage " in text:
            messages.append(path[path.rindex("conclave/"):].removesuffix(".proto"))
        constants = []
        for service, name, request, response, route in methods(path, text):
            constants.append(f"inline constexpr Method<v1::{request}, v1::{response}> k{name}"
                             f'{{"/conclave.v1.{PATH_NAMES.get(service, service)}/{name}"}};')
            if route in routes:
                routes[route].append(f"  visit({namespace}::k{name});\n")
                routed_headers.add(f"{package}/{namespace}.h")
        write_header(directory, namespace,
                     [package + "/method.h"] + [name + ".pb.h" for name in messages], constants)
    write_header(directory, "routes", routed_headers, [
        f"// Calls `visit` with each method whose route is {route}.\n"
        f"void To{route.title().replace('_', '')}(const auto& visit) {{\n{''.join(calls)}}}"
        for route, calls in routes.items()])


if __name__ == "__main__":
    main(*sys.argv[1:])
