#ifndef CONCLAVE_COMMON_NETWORK_GRPC_COMPLETION_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_COMPLETION_H_

namespace conclave::grpc_transport {

// Receives the result of an asynchronous gRPC operation. Its address is the tag of the operation on
// a Poller's queue, so it must live until OnCompleted() is called.
class Completion {
 public:
  // Called on a poller thread when the operation has ended. May start further operations. `ok` is
  // the value from gRPC's completion queue.
  virtual void OnCompleted(bool ok) = 0;

 protected:
  ~Completion() = default;
};

// A Completion that calls a member function of the object that contains it.
template <class Owner>
class MemberCompletion final : public Completion {
 public:
  using Member = void (Owner::*)(bool ok);
  MemberCompletion(Owner* owner, Member member) : owner_(owner), member_(member) {}
  MemberCompletion(const MemberCompletion&) = delete;
  MemberCompletion& operator=(const MemberCompletion&) = delete;

  void OnCompleted(bool ok) override { (owner_->*member_)(ok); }
  // The tag to pass to gRPC. It always points to the Completion base class, because the poller
  // casts it back to that.
  void* tag() { return static_cast<Completion*>(this); }

 private:
  Owner* const owner_;
  const Member member_;
};

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_COMPLETION_H_
