// A library for LD_PRELOAD that ignores pthread_atfork(). The fork handler of grpcio 1.51 can wait
// for ever, with or without Conclave (https://github.com/grpc/grpc/issues/31885). Without this
// library, no test could reach the child of a process that has used gRPC.
extern "C" int __register_atfork(void (*)(), void (*)(), void (*)(), void*) { return 0; }
