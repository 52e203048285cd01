#include "tools/cli/cert/revocation_commands.h"

#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/tls_files.h"
#include "common/network/tls/tls_material.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

struct RevokeArguments {
  std::string path;
  std::string id;
  bool undo = false;
};

absl::StatusOr<v1::RevokedCertificate> CertificateToRevoke(const RevokeArguments& arguments) {
  v1::RevokedCertificate revoked;
  revoked.set_id(arguments.id);
  if (arguments.path.empty()) return revoked;
  std::error_code error;
  const std::string file = std::filesystem::is_directory(arguments.path, error)
                               ? TlsPaths::InDirectory(arguments.path).cert_file
                               : arguments.path;
  ASSIGN_OR_RETURN(const auto chain, Certificate::ReadAll(file));
  const Certificate& certificate = chain.front();
  if (certificate.is_authority() || certificate.names().node || certificate.names().server_of) {
    return MakeError(v1::POLICY_VIOLATION, file,
                     " belongs to a node, a server or an authority, and clients would still trust "
                     "it. If its key is stolen, replace the authority; see docs/security.md");
  }
  revoked.set_id(certificate.Id());
  revoked.set_subject(ToValidUtf8(certificate.subject().substr(0, 240)));
  revoked.set_expires_unix_ms(certificate.not_after().unix_millis());
  return revoked;
}

// This check ensures that a login remains with which the operator can undo the revocation.
absl::Status CheckNotOwnCertificate(const ClientSecurity& login, const std::string& id) {
  if (login.tls == nullptr) return absl::OkStatus();
  const auto material = login.tls->material();
  if (material->chain.empty() || material->chain.front().Id() != id) return absl::OkStatus();
  return MakeError(
      v1::POLICY_VIOLATION,
      "this command logs in with that certificate, so you could lock yourself out. Create another "
      "one with 'conclave cert client', and repeat the command with it");
}

absl::Status Revoke(const Globals& globals, AdminSession& session,
                    const RevokeArguments& arguments) {
  v1::RevokeCertificateRequest request;
  request.set_undo(arguments.undo);
  ASSIGN_OR_RETURN(*request.mutable_certificate(), CertificateToRevoke(arguments));
  const std::string& id = request.certificate().id();
  if (!arguments.undo) RETURN_IF_ERROR(CheckNotOwnCertificate(session.access().security, id));
  RETURN_IF_ERROR(session.Call(&client::AdminClient::RevokeCertificate, request).status());
  if (globals.json()) {
    PrintJson({{"id", id}, {"revoked", !arguments.undo}});
  } else {
    std::cout << "certificate " << id << (arguments.undo ? " is no longer revoked" : " is revoked")
              << std::endl;
  }
  return absl::OkStatus();
}

int ListRevoked(const Globals& globals, AdminSession& session) {
  const auto response =
      session.Call(&client::AdminClient::ListRevocations, v1::ListRevocationsRequest());
  if (!response.ok()) return Report(response.status());
  Json certificates = Json::Array();
  std::vector<std::vector<std::string>> rows;
  for (const v1::RevokedCertificate& each : response->certificates()) {
    const int64_t expiry = each.expires_unix_ms();
    certificates.Add({{"id", each.id()},
                      {"subject", each.subject()},
                      {"not_after_ms", expiry == 0 ? Json() : Json(expiry)}});
    rows.push_back({each.id(), each.subject().empty() ? "-" : each.subject(),
                    expiry == 0 ? "-" : CertificateTimeText(WallTime::FromUnixMillis(expiry))});
  }
  if (globals.json()) {
    PrintJson({{"certificates", certificates}});
  } else {
    PrintTable({"ID", "SUBJECT", "EXPIRES"}, rows);
  }
  return kDone;
}

}  // namespace

void AddRevocationCommands(Command& group, const Globals& globals, Run& run) {
  const auto arguments = std::make_shared<RevokeArguments>();
  Command* revoke = group.AddCommand(
      "revoke", "Make the cluster refuse the certificate of a client, and end its open logins");
  revoke->AddOption("path", arguments->path, "File with the certificate, or directory with tls.crt")
      ->Suggest(Suggestion::kFiles);
  revoke
      ->AddOption(
          "--id", arguments->id,
          "The certificate_id from the audit log, if you lack the file. It is not the fingerprint")
      ->ValueName("ID");
  revoke->AddFlag("--undo", arguments->undo, "Accept the certificate again");
  revoke->OnParsed([&globals, &run, arguments] {
    if (arguments->path.empty() == arguments->id.empty())
      throw WrongUsage("name the certificate either by its path or with --id");
    run = [&globals, arguments] {
      return WithSession(globals, [&](AdminSession& session) {
        return Report(Revoke(globals, session, *arguments));
      });
    };
  });
  group.AddCommand("list-revoked", "List the revoked certificates")->OnParsed([&globals, &run] {
    run = [&globals] {
      return WithSession(globals,
                         [&](AdminSession& session) { return ListRevoked(globals, session); });
    };
  });
}

}  // namespace conclave::tools
