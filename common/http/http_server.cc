#include "common/http/http_server.h"

#include <pthread.h>

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <chrono>
#include <optional>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"

namespace conclave {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using Tcp = asio::ip::tcp;
using ErrorCode = boost::system::error_code;

constexpr size_t kMaxRequestBytes = 8 * 1024;
constexpr int kMaxConnections = 1000;
// A client must send its request, and take the response, within this time. A monitoring system that
// asks less often connects again.
constexpr std::chrono::seconds kTimeout{10};

int HexDigit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

// Decodes "%2F" and "+". Invalid sequences stay as they are.
std::string DecodeUrl(std::string_view text) {
  std::string decoded;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '%' && i + 2 < text.size() && HexDigit(text[i + 1]) >= 0 &&
        HexDigit(text[i + 2]) >= 0) {
      decoded.push_back(static_cast<char>(HexDigit(text[i + 1]) * 16 + HexDigit(text[i + 2])));
      i += 2;
    } else {
      decoded.push_back(text[i] == '+' ? ' ' : text[i]);
    }
  }
  return decoded;
}

HttpRequest ParseTarget(std::string_view target) {
  HttpRequest request;
  const size_t question = target.find('?');
  request.path = DecodeUrl(target.substr(0, question));
  std::string_view query =
      question == std::string_view::npos ? std::string_view() : target.substr(question + 1);
  while (!query.empty()) {
    const size_t end = query.find('&');
    const std::string_view parameter = query.substr(0, end);
    const size_t equals = parameter.find('=');
    const auto [entry, is_new] = request.query.try_emplace(DecodeUrl(parameter.substr(0, equals)));
    if (!is_new) entry->second += ',';
    if (equals != std::string_view::npos) entry->second += DecodeUrl(parameter.substr(equals + 1));
    query = end == std::string_view::npos ? std::string_view() : query.substr(end + 1);
  }
  return request;
}

// One connection. Pending operations and the request's Respond function keep it alive.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(Tcp::socket socket, const HttpServer::Handler& handler, std::atomic<int>& connections)
      : stream_(std::move(socket)), handler_(handler), connections_(connections) {
    ++connections_;
  }
  ~Connection() { --connections_; }

  void Read() {
    parser_.emplace();
    parser_->header_limit(kMaxRequestBytes);
    parser_->body_limit(kMaxRequestBytes);
    stream_.expires_after(kTimeout);
    http::async_read(stream_, buffer_, *parser_,
                     [self = shared_from_this()](const ErrorCode& error, size_t) {
                       if (!error) return self->Handle();
                       ErrorCode ignored;
                       self->stream_.socket().shutdown(Tcp::socket::shutdown_send, ignored);
                     });
  }

 private:
  void Handle() {
    stream_.expires_never();
    const auto& request = parser_->get();
    if (request.method() != http::verb::get && request.method() != http::verb::head) {
      return Write({405, "only GET and HEAD are supported\n"});
    }
    handler_(ParseTarget({request.target().data(), request.target().size()}),
             [self = shared_from_this()](std::function<HttpResponse()> response) {
               asio::post(self->stream_.get_executor(),
                          [self, response = std::move(response)] { self->Write(response()); });
             });
  }

  void Write(HttpResponse response) {
    const auto& request = parser_->get();
    response_ = http::response<http::string_body>(static_cast<http::status>(response.status),
                                                  request.version(), std::move(response.body));
    response_.set(http::field::content_type, response.content_type);
    response_.keep_alive(request.keep_alive());
    response_.prepare_payload();
    // The answer to HEAD has the headers of GET, but no body.
    if (request.method() == http::verb::head) response_.body().clear();
    stream_.expires_after(kTimeout);
    http::async_write(stream_, response_,
                      [self = shared_from_this()](const ErrorCode& error, size_t) {
                        if (!error && self->response_.keep_alive()) self->Read();
                      });
  }

  beast::tcp_stream stream_;
  const HttpServer::Handler& handler_;
  std::atomic<int>& connections_;
  beast::flat_buffer buffer_{kMaxRequestBytes};
  std::optional<http::request_parser<http::string_body>> parser_;
  http::response<http::string_body> response_;
};

}  // namespace

class HttpServer::Impl {
 public:
  explicit Impl(Handler handler) : handler_(std::move(handler)) {}
  ~Impl() {
    context_.stop();
    if (thread_.joinable()) thread_.join();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  absl::Status Listen(const Endpoint& address) {
    ErrorCode error;
    Tcp::resolver resolver(context_);
    const auto found =
        resolver.resolve(address.host, std::to_string(address.port), Tcp::resolver::passive, error);
    if (!error) {
      const Tcp::endpoint endpoint = found.begin()->endpoint();
      acceptor_.open(endpoint.protocol(), error);
      if (!error) acceptor_.set_option(Tcp::acceptor::reuse_address(true), error);
      if (!error) acceptor_.bind(endpoint, error);
      if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
    }
    if (error) {
      return MakeError(v1::INVALID_CONFIG,
                       absl::StrCat("cannot listen on ", ToString(address),
                                    " for HTTP requests: ", error.message(),
                                    ". Choose another address with `http.listener`"));
    }
    endpoint_ = ToString(Endpoint{address.host, acceptor_.local_endpoint().port()});
    Accept();
    thread_ = std::thread([this] {
      pthread_setname_np(pthread_self(), "http");
      context_.run();
    });
    return absl::OkStatus();
  }

  const std::string& endpoint() const { return endpoint_; }

 private:
  void Accept() {
    acceptor_.async_accept([this](const ErrorCode& error, Tcp::socket socket) {
      if (error == asio::error::operation_aborted) return;
      // A socket above the limit is closed at once.
      if (!error && connections_ < kMaxConnections) {
        std::make_shared<Connection>(std::move(socket), handler_, connections_)->Read();
      }
      if (!error) return Accept();
      // No descriptor is free, for example. Accepting again at once would use a whole processor.
      retry_.expires_after(std::chrono::seconds(1));
      retry_.async_wait([this](const ErrorCode& stopped) {
        if (!stopped) Accept();
      });
    });
  }

  const Handler handler_;
  // The number of open connections. Declared before the context, whose destruction ends them.
  std::atomic<int> connections_ = 0;
  asio::io_context context_{1};
  Tcp::acceptor acceptor_{context_};
  asio::steady_timer retry_{context_};
  std::string endpoint_;
  std::thread thread_;
};

absl::StatusOr<std::unique_ptr<HttpServer>> HttpServer::Start(const Endpoint& address,
                                                              Handler handler) {
  auto impl = std::make_unique<Impl>(std::move(handler));
  RETURN_IF_ERROR(impl->Listen(address));
  return std::unique_ptr<HttpServer>(new HttpServer(std::move(impl)));
}

HttpServer::HttpServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
HttpServer::~HttpServer() = default;

const std::string& HttpServer::endpoint() const { return impl_->endpoint(); }

}  // namespace conclave
