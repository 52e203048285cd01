"""Packs C++ libraries for programs that are built without Bazel."""

def _cc_package_impl(ctx):
    infos = [dep[CcInfo] for dep in ctx.attr.deps]
    merged = cc_common.merge_cc_infos(cc_infos = infos)
    inputs = merged.linking_context.linker_inputs.to_list()
    archives = [library.static_library for input in inputs for library in input.libraries]
    headers = merged.compilation_context.headers.to_list()

    description = ctx.actions.declare_file(ctx.label.name + ".json")
    ctx.actions.write(description, json.encode({
        "archives": [archive.path for archive in archives],
        # The flags name only shared libraries, whose order does not matter.
        "link_flags": depset([flag for input in inputs for flag in input.user_link_flags]).to_list(),
        "headers": {header.short_path: header.path for header in headers},
        "release": ctx.file.release.path,
        "public_headers": ctx.attr.public_headers,
        "templates": {template.basename: template.path for template in ctx.files.templates},
    }))
    ctx.actions.run_shell(
        command = "/usr/bin/python3 $1 $2 $3",
        arguments = [ctx.file._pack.path, description.path, ctx.outputs.out.path],
        inputs = archives + headers + ctx.files.templates + [ctx.file._pack, ctx.file.release, description],
        outputs = [ctx.outputs.out],
        mnemonic = "CcPackage",
        progress_message = "Packing %s" % ctx.label,
    )

cc_package = rule(
    implementation = _cc_package_impl,
    doc = "Writes a tar file with one static library, its headers, and files for CMake and pkg-config.",
    attrs = {
        "deps": attr.label_list(
            doc = "The libraries.",
            providers = [CcInfo],
        ),
        "out": attr.output(mandatory = True),
        "public_headers": attr.string_list(
            doc = "The headers that are packed, together with all headers that they include.",
        ),
        "release": attr.label(doc = "The source file with the version.", allow_single_file = True),
        "templates": attr.label_list(
            doc = "Files for CMake and pkg-config, in which pack.py replaces @LINK_FLAGS@ and @VERSION@.",
            allow_files = True,
        ),
        "_pack": attr.label(default = ":pack.py", allow_single_file = True),
    },
)
