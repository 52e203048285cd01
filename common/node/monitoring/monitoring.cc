#include "common/node/monitoring/monitoring.h"

#include <glog/logging.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"

namespace conclave {
namespace {

constexpr char kPages[] =
    "/metrics                        the metrics of this node, for Prometheus\n"
    "/metrics/partitions?topic=NAME  the metrics of each replica of a topic on this broker\n"
    "/livez                          200 if this node works\n"
    "/readyz                         200 if this node serves requests\n"
    "/readyz?in-sync=1               200 if all replicas of this broker are in sync, too\n";

HttpResponse PageOf(const MetricSamples& samples) {
  return {200, samples.ToText(), "text/plain; version=0.0.4; charset=utf-8"};
}

HttpResponse RefusalOf(const absl::Status& why) {
  int status = 503;
  if (absl::IsUnauthenticated(why)) status = 401;
  if (absl::IsPermissionDenied(why)) status = 403;
  return {status, Describe(why) + "\n"};
}

}  // namespace

void Monitoring::VisitSources(size_t next, Visit visit, std::function<void()> done) const {
  if (next == sources_.size()) return done();
  const Source& source = sources_[next];
  source.executor.Post([this, next, &source, visit = std::move(visit), done = std::move(done)]() {
    visit(source, [this, next, visit, done] { VisitSources(next + 1, visit, done); });
  });
}

void Monitoring::ServePartitions(const HttpRequest& request, HttpServer::Respond respond) const {
  const auto topic = request.query.find("topic");
  if (topic == request.query.end() || topic->second.empty()) {
    return respond([] {
      return HttpResponse{400, "this page needs a topic: /metrics/partitions?topic=NAME\n"};
    });
  }
  std::set<std::string> topics = absl::StrSplit(topic->second, ',');
  AddPartitions(std::make_shared<std::set<std::string>>(std::move(topics)),
                std::make_shared<MetricSamples>(), std::move(respond));
}

void Monitoring::AddPartitions(std::shared_ptr<std::set<std::string>> topics,
                               std::shared_ptr<MetricSamples> samples,
                               HttpServer::Respond respond) const {
  if (topics->empty()) return respond([samples] { return PageOf(*samples); });
  const std::string topic = topics->extract(topics->begin()).value();
  VisitSources(
      0,
      [samples, topic](const Source& source, std::function<void()> finished) {
        if (!source.collect_partitions) return finished();
        source.collect_partitions(topic, *samples, std::move(finished));
      },
      [this, topics, samples, respond = std::move(respond)] {
        AddPartitions(topics, samples, respond);
      });
}

void Monitoring::CollectFromSources(
    std::function<void(std::shared_ptr<MetricSamples>)> done) const {
  const auto samples = std::make_shared<MetricSamples>();
  VisitSources(
      0,
      [samples](const Source& source, std::function<void()> finished) {
        source.collect(*samples);
        if (!source.collect_later) return finished();
        source.collect_later(*samples, std::move(finished));
      },
      [samples, done = std::move(done)] { done(samples); });
}

void Monitoring::ServeMetrics(HttpServer::Respond respond) const {
  CollectFromSources([this, respond = std::move(respond)](std::shared_ptr<MetricSamples> samples) {
    respond([this, samples] {
      own_metrics_(*samples);
      return PageOf(*samples);
    });
  });
}

void Monitoring::CollectMetrics(std::function<void(std::string)> done) const {
  CollectFromSources([this, done = std::move(done)](std::shared_ptr<MetricSamples> samples) {
    own_metrics_(*samples);
    done(samples->ToText());
  });
}

Monitoring::Protection Monitoring::Protection::AllowAll() {
  return {.authorize = [](const HttpRequest&, const auto& done) { done(absl::OkStatus()); }};
}

void Monitoring::Handle(const HttpRequest& request, HttpServer::Respond respond) const {
  if (request.path == "/metrics" || request.path == "/metrics/partitions") {
    const auto serve = [this, request, respond](const absl::Status& allowed) {
      if (!allowed.ok()) return respond([allowed] { return RefusalOf(allowed); });
      request.path == "/metrics" ? ServeMetrics(respond) : ServePartitions(request, respond);
    };
    if (protection_.authorize) return protection_.authorize(request, serve);
    return serve(
        MakeError(v1::CLUSTER_AUTHORIZATION_FAILED, "this server lets nobody read its metrics"));
  }
  if (request.path == "/livez") {
    return VisitSources(
        0, [](const Source&, const std::function<void()>& finished) { finished(); },
        [respond = std::move(respond)] { respond([] {
                                           return HttpResponse{200, "ok\n"};
                                         }); });
  }
  if (request.path == "/readyz") {
    const auto parameter = request.query.find("in-sync");
    const bool in_sync = parameter != request.query.end() && parameter->second != "0";
    return sources_.front().executor.Post([this, in_sync, respond = std::move(respond)] {
      std::string why = why_not_ready_(in_sync);
      if (!why.empty() && protection_.hides_reasons)
        why = "not ready; see 'conclave cluster health'";
      respond([why] {
        return why.empty() ? HttpResponse{200, "ready\n"} : HttpResponse{503, why + "\n"};
      });
    });
  }
  const bool is_index = request.path == "/";
  respond([is_index] {
    return is_index
               ? HttpResponse{200, kPages}
               : HttpResponse{404, absl::StrCat("there is no such page. These exist:\n", kPages)};
  });
}

absl::StatusOr<std::unique_ptr<HttpServer>> ServeMonitoring(const Endpoint& address, bool required,
                                                            const Monitoring& monitoring,
                                                            const ServerOptions& options) {
  auto server = HttpServer::Start(
      address,
      [&monitoring](const HttpRequest& request, HttpServer::Respond respond) {
        monitoring.Handle(request, std::move(respond));
      },
      options);
  if (server.ok()) {
    LOG(INFO) << "metrics are at " << (options.tls == nullptr ? "http://" : "https://")
              << (*server)->endpoint() << "/metrics";
    return server;
  }
  if (required) return server.status();
  LOG(WARNING) << "this node has no metrics: " << Describe(server.status());
  return nullptr;
}

}  // namespace conclave
