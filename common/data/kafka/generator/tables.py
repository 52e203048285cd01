"""Generates the enums of error codes and API keys, and the table of the defined APIs."""

import cpp_file
from definitions import DefinitionError


def _enum(name, members):
    return [f"enum class {name} : int16_t {{",
            *(f"  k{member} = {number}," for number, member in members.items()), "};", ""]


def _name_function(signature, value, names, unknown):
    return [f"const char* {signature} {{", f"  switch ({value}) {{",
            *(f'    case {number}: return "{name}";' for number, name in names.items()),
            f'    default: return "{unknown}";', "  }", "}", ""]


def error_code_header(errors):
    members = {number: name.title().replace("_", "") for number, name in errors.items()}
    return cpp_file.header("error_code.h", ["<cstdint>"], [
        "// Kafka's error codes. A message from a newer peer may contain other values.",
        *_enum("ErrorCode", members),
        '// Returns Kafka\'s name of the code, such as "NOT_COORDINATOR", or "UNKNOWN_ERROR_CODE".',
        "const char* ErrorName(ErrorCode code);"])


def api_key_header(keys):
    return cpp_file.header("api_key.h", ["<cstdint>"], [
        "// The keys of all of Kafka's APIs. Apis() in api.h lists those that have a definition.",
        *_enum("ApiKey", keys),
        '// Returns Kafka\'s name of the API, such as "ListOffsets", or "Unknown".',
        "const char* ApiName(int16_t key);",
        "inline const char* ApiName(ApiKey key) { return ApiName(static_cast<int16_t>(key)); }"])


def source(errors, keys, definitions):
    rows = []
    for api in sorted((d for d in definitions if d.key is not None), key=lambda d: d.key):
        if keys.get(api.key) != api.name:
            raise DefinitionError(f"api_keys.txt does not have the line '{api.key} {api.name}'")
        flexible = api.flexible[0] if api.flexible else "kNeverFlexible"
        rows.append(f'    {{ApiKey::k{api.name}, "{api.name}", {api.versions[0]}, '
                    f"{api.versions[-1]}, {flexible}}},")
    includes = [f'"common/data/kafka/{name}.h"' for name in ("api", "api_key", "error_code")]
    return cpp_file.source(includes, [
        *_name_function("ErrorName(ErrorCode code)", "static_cast<int16_t>(code)", errors,
                        "UNKNOWN_ERROR_CODE"),
        *_name_function("ApiName(int16_t key)", "key", keys, "Unknown"),
        "std::span<const Api> Apis() {", "  static constexpr Api kApis[] = {", *rows, "  };",
        "  return kApis;", "}"])
