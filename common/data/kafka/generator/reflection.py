"""Generates a header with which tests and the fuzzer visit all messages and their fields."""

import cpp_file
import structs


def header(definitions):
    body = ["// Each ForEachField() calls visit(name, field) for all fields of a struct."]
    messages = [message for definition in definitions for message in definition.messages]
    for message in messages:
        for name, fields in structs.all_structs(message):
            body += ["template <typename Visitor>", f"void ForEachField({name}& m, Visitor& visit) {{",
                     *(f'  visit("{field.name}", m.{field.name});' for field in fields), "}"]
    body += ["", "// Calls visit(std::type_identity<M>()) for each message M.",
             "template <typename Visitor>", "void ForEachMessage(Visitor visit) {",
             *(f"  visit(std::type_identity<{message.name}>());" for message in messages), "}"]
    includes = [f'"common/data/kafka/messages/{definition.stem}.h"' for definition in definitions]
    return cpp_file.header("testing/reflection.h", ["<type_traits>", *includes], body)
