# A Debian 12 with the packages that tools/test needs. To use it without an editor, run this in the
# root of the repository:
#
#   docker build --tag conclave-dev --file .devcontainer/Dockerfile tools/lib
#   docker run -it --init --shm-size=1g --volume "$PWD:/conclave" --workdir /conclave conclave-dev

FROM docker.io/library/debian:12
ENV LANG=C.UTF-8
COPY common.sh packages /tmp/setup/tools/lib/
RUN bash -c '. /tmp/setup/tools/lib/common.sh; install_test_packages' && rm -r /tmp/setup
