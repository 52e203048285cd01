# Renews the certificates that are due. It neither founds a cluster nor adds a node.
for library in kubernetes secrets certificates; do . "${0%/*}/$library.sh"; done

load_secrets
open_authority
for role in controller broker; do store_node_certificates "$role" $(certified_ids "$role"); done
store_admin_certificate
store_console_certificate
