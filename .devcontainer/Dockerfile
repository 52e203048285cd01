# A Debian 12 with the packages that tools/test needs. tools/container builds and runs it.
FROM docker.io/library/debian:12
ENV LANG=C.UTF-8 CONCLAVE_IN_CONTAINER=1
COPY common.sh packages /tmp/setup/tools/lib/
RUN bash -c '. /tmp/setup/tools/lib/common.sh; install_test_packages sudo; apt-get clean' && rm -r /tmp/setup
# Some scripts install further packages.
RUN printf 'Defaults !fqdn\ndeveloper ALL=NOPASSWD: ALL\n' >/etc/sudoers.d/developer
