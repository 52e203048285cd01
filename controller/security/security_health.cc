#include "controller/security/security_health.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/certificate_subject.h"

namespace conclave::controller {
namespace {

constexpr int64_t kSecondsOfDay = 24 * 3600;

struct SecuredNode {
  bool is_broker;
  int32_t id;
  const v1::NodeSecurity* security;

  std::string Name() const { return absl::StrCat(is_broker ? "broker " : "controller ", id); }
};

v1::HealthFinding SecurityWarning(v1::HealthProblem problem, std::string what, std::string cause,
                                  std::string next_step) {
  v1::HealthFinding finding;
  finding.set_problem(problem);
  finding.set_what(std::move(what));
  finding.set_cause(std::move(cause));
  finding.set_next_step(std::move(next_step));
  finding.set_lasts(true);
  finding.set_is_warning(true);
  return finding;
}

std::string RoughTime(int64_t seconds) {
  if (seconds >= 2 * kSecondsOfDay) return absl::StrCat(seconds / kSecondsOfDay, " days");
  if (seconds >= 2 * 3600) return absl::StrCat(seconds / 3600, " hours");
  return seconds >= 120 ? absl::StrCat(seconds / 60, " minutes")
                        : absl::StrCat(seconds, " seconds");
}

v1::HealthFinding OidcProviderFinding(const SecuredNode& node) {
  const int64_t left = node.security->oidc_keys_remaining_seconds();
  v1::HealthFinding finding = SecurityWarning(
      v1::HEALTH_PROBLEM_OIDC_PROVIDER,
      absl::StrCat(
          node.Name(), " cannot fetch the keys of the OIDC provider, and ",
          left > 0 ? "will refuse all tokens in " + RoughTime(left) : "refuses all tokens"),
      node.security->oidc_problem(),
      "Check the provider, the network, oidc.issuer and oidc.ca.file. The node keeps trying");
  finding.set_is_warning(left > 0);
  return finding;
}

void AddFindingsOfNode(const SecuredNode& node, std::vector<v1::HealthFinding>& findings) {
  const size_t first = findings.size();
  for (const v1::CertificateExpiry& certificate : node.security->certificates()) {
    const int64_t left = certificate.remaining_seconds();
    // A program usually renews a short-lived certificate after two thirds of its lifetime. Such a
    // certificate causes no earlier warning.
    if (left > std::min(30 * kSecondsOfDay, certificate.lifetime_seconds() / 4)) continue;
    findings.push_back(SecurityWarning(
        v1::HEALTH_PROBLEM_CERTIFICATE_EXPIRES,
        left > 0 ? absl::StrCat("a certificate of ", node.Name(), " expires in ", RoughTime(left))
                 : absl::StrCat("a certificate of ", node.Name(), " has expired"),
        absl::StrCat("connections that rely on ", certificate.path(), " fail from then on"),
        "Replace it, for example with 'conclave cert renew'. The node needs no restart"));
    findings.back().set_is_warning(left > 0);
  }
  for (const std::string& problem : node.security->file_problems()) {
    findings.push_back(
        SecurityWarning(v1::HEALTH_PROBLEM_SECURITY_FILE,
                        absl::StrCat(node.Name(), " cannot use a file for its security"), problem,
                        "Repair the file. The node keeps its earlier certificates and keys until "
                        "then, but may not start with this file"));
    findings.back().set_is_warning(false);
  }
  if (!node.security->oidc_problem().empty()) findings.push_back(OidcProviderFinding(node));
  for (const std::string& listener : node.security->sasl_plaintext_listeners()) {
    findings.push_back(SecurityWarning(
        v1::HEALTH_PROBLEM_SASL_PLAINTEXT,
        absl::StrCat("the listener \"", listener, "\" of ", node.Name(),
                     " does not encrypt its traffic"),
        "it is in sasl.plaintext.listeners. Others in the network can read and change records, and "
        "can read tokens and the passwords of the mechanism PLAIN",
        "Move its clients to a listener with SASL_SSL, and remove it from that setting"));
  }
  for (size_t i = first; i < findings.size(); ++i) {
    node.is_broker ? findings[i].set_broker_id(node.id) : findings[i].set_controller_id(node.id);
  }
}

// Reports nodes that trust different authorities. A node that was left out when an authority was
// replaced still accepts the old certificates.
void AddAuthorityFindings(const std::vector<SecuredNode>& nodes,
                          std::vector<v1::HealthFinding>& findings) {
  std::map<std::string, std::vector<std::string>> trusted_by;
  size_t with_tls = 0;
  for (const SecuredNode& node : nodes) {
    if (!node.security->authorities().empty()) ++with_tls;
    for (const std::string& authority : node.security->authorities())
      trusted_by[authority].push_back(node.Name());
  }
  for (const auto& [authority, names] : trusted_by) {
    if (names.size() == with_tls) continue;
    findings.push_back(SecurityWarning(
        v1::HEALTH_PROBLEM_SECURITY_FILE, "the nodes trust different authorities",
        absl::StrCat("the authority ", authority, " is only in ca.crt of ",
                     absl::StrJoin(names, ", ")),
        "Give all nodes the same ca.crt; see 'Renew certificates' in docs/security.md"));
  }
}

std::string FirstAcls(std::vector<std::string> acls) {
  constexpr size_t kNamedAcls = 20;
  const size_t count = acls.size();
  acls.resize(std::min(count, kNamedAcls));
  if (count > kNamedAcls) acls.push_back(absl::StrCat("and ", count - kNamedAcls, " more"));
  return absl::StrJoin(acls, "; ");
}

void AddSubjectFindings(const AclSet& acls, std::vector<v1::HealthFinding>& findings) {
  std::vector<std::string> allowing;
  std::vector<std::string> malformed;
  for (const v1::Acl& acl : acls.ToList()) {
    const std::string name(UserNameIn(acl.principal()));
    if (!CheckSubject(name).ok()) {
      malformed.push_back(ToText(acl));
    } else if (IsSubject(name) && !acl.deny()) {
      allowing.push_back(ToText(acl));
    }
  }
  if (!allowing.empty()) {
    findings.push_back(
        SecurityWarning(v1::HEALTH_PROBLEM_SUBJECT_ACLS,
                        "ACLs for subjects give permissions to certificates, which they did not do "
                        "before version 0.2.1",
                        FirstAcls(allowing),
                        "Check them with 'conclave acl list', and remove those that you do not "
                        "want. If all are right, nothing needs to be done. This warning stays "
                        "until the ACLs name users instead, such as User:app"));
  }
  if (malformed.empty()) return;
  findings.push_back(SecurityWarning(
      v1::HEALTH_PROBLEM_SUBJECT_ACLS, "ACLs name subjects in a form that matches no certificate",
      FirstAcls(malformed),
      "Remove them, and add them again in the form CN=app,O=shop; see docs/security.md"));
}

void AddInsecureFinding(const std::vector<SecuredNode>& nodes,
                        std::vector<v1::HealthFinding>& findings) {
  std::vector<std::string> insecure;
  std::vector<std::string> without_tls;
  int64_t would_deny = 0;
  for (const SecuredNode& node : nodes) {
    if (node.security->is_insecure()) insecure.push_back(node.Name());
    if (!node.security->has_tls()) without_tls.push_back(node.Name());
    would_deny += node.security->would_deny();
  }
  if (insecure.empty()) return;
  std::string next_step =
      "No node would have denied a request in the last minute. Remove the setting and restart "
      "the nodes one by one, the brokers first";
  if (!without_tls.empty()) {
    next_step = absl::StrCat("Follow docs/security.md. First set tls.dir on ",
                             absl::StrJoin(without_tls, ", "));
  } else if (would_deny > 0) {
    next_step = absl::StrCat(
        "The nodes would have denied ", would_deny,
        " requests in the last minute. Find them in the "
        "audit logs, and give their clients a login and permissions before you remove the setting");
  }
  findings.push_back(SecurityWarning(
      v1::HEALTH_PROBLEM_INSECURE, "whoever reaches the cluster can read and delete everything",
      "security.insecure is set on " + absl::StrJoin(insecure, ", "), next_step));
}

}  // namespace

std::vector<v1::HealthFinding> FindSecurityProblems(const SecurityMetadata& security,
                                                    const BrokerAnswers& brokers,
                                                    const ControllerAnswers& controllers) {
  // A controller may have answered at several addresses.
  std::map<int32_t, const v1::NodeSecurity*> by_id;
  for (const auto& [address, answer] : controllers) {
    if (answer.ok()) by_id[answer->node_id()] = &answer->security();
  }
  std::vector<SecuredNode> nodes;
  for (const auto& [id, described] : by_id) nodes.push_back({false, id, described});
  for (const auto& [id, answer] : brokers) {
    if (answer.ok()) nodes.push_back({true, id.value(), &answer->security()});
  }
  std::vector<v1::HealthFinding> findings;
  for (const SecuredNode& node : nodes) AddFindingsOfNode(node, findings);
  AddInsecureFinding(nodes, findings);
  AddAuthorityFindings(nodes, findings);
  AddSubjectFindings(*security.acls, findings);
  const bool is_open = std::ranges::none_of(nodes, [](const SecuredNode& node) {
    return node.security->has_tls() || node.security->is_insecure();
  });
  if (is_open && security.acls->size() > 0) {
    findings.push_back(SecurityWarning(v1::HEALTH_PROBLEM_INSECURE,
                                       "the ACLs of this cluster have no effect",
                                       "the nodes have no tls.dir, so clients need no login",
                                       "Follow docs/security.md to secure the cluster"));
  }
  return findings;
}

}  // namespace conclave::controller
