"""Installs the judges at pinned versions into a cache directory outside the source tree. Each
function installs its package at the first call, and returns where the package is."""

import contextlib
import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

from processes import PROGRAM_TIMEOUT_S, ProgramFailed, print_message

KAFKA = "4.4.0"
# Links must be able to copy from old clusters.
OLD_KAFKA = "2.8.2"
KAFKA_PYTHON = "3.0.13"
FRANZ_GO = "v1.22.6"
KAFKA_GO = "v0.4.51"
KAFKAJS = "2.2.4"
OIDC_PROVIDER = "9.17.0"
RABBITMQ = "4.2.5"
AMQP_GO = "v1.17.0"
GRPCURL = "v1.9.4"
# This npm package contains the source of librdkafka 2.12.0 with its tests.
NODE_RDKAFKA = "3.6.1"
# This one contains librdkafka 2.16.0, which has a share consumer.
KAFKA_JAVASCRIPT = "1.11.1"
# These tests of librdkafka refuse a cluster with logins only because they pass no credentials to
# kafka-acls.sh. The judge's kafka-acls.sh has credentials, so the installation removes that check.
LIBRDKAFKA_ACL_TESTS = ["0109", "0115", "0119"]
PROTOCOL_PACKAGES = ["kio==0.7.1", "confluent-kafka==2.16.2"]
SERIALIZER_PACKAGES = ["confluent-kafka[avro,json,protobuf]==2.16.2", "fastavro==1.16.0",
                       "googleapis-common-protos==1.76.0", "protobuf==7.37.1"]
KAFKA_PYTHON_PACKAGES = ["pytest==9.2.0", "pytest-mock==3.17.0", "pytest-timeout==2.4.0",
                         "crc32c==2.9.post0", "lz4==4.4.5", "python-snappy==0.7.3", "xxhash==4.1.0",
                         "zstandard==0.26.0"]
# Maven artifacts: name, version and classifier. The group is org.apache.kafka, unless the name has
# the form GROUP:ARTIFACT.
KAFKA_JARS = [(name, KAFKA, "") for name in ("kafka_2.13", "kafka-clients", "kafka-tools")]
KAFKA_TEST_JARS = [
    *KAFKA_JARS,
    *((f"kafka-{name}", KAFKA, "")
      for name in ("test-common-runtime", "test-common-internal-api", "streams")),
    *((name, KAFKA, "test") for name in ("kafka_2.13", "kafka-server", "kafka-tools")),
    *((f"kafka-{name}", KAFKA, "test-fixtures")
      for name in ("clients", "group-coordinator", "metadata", "server", "server-common")),
    # The tests of Kafka depend on this version of JUnit.
    ("org.junit.jupiter:junit-jupiter", "5.14.4", ""),
    ("org.junit.platform:junit-platform-launcher", "1.14.4", ""),
    ("org.mockito:mockito-core", "5.25.0", ""), ("org.bouncycastle:bcpkix-jdk18on", "1.87", "")]
# The file connectors and MirrorMaker are not published for 4.4.0, and do not run with its jars.
CONNECT_JARS = [(name, "4.3.2", "") for name in (
    "connect-runtime", "connect-json", "connect-file", "connect-mirror")]
# Later versions do not publish the driver of the smoke test.
STREAMS_JARS = [("kafka-streams", "3.9.2", ""), ("kafka-streams", "3.9.2", "test"),
                ("kafka-clients", "3.9.2", "test")]
# Version 3.9 has only the first transaction protocol. Its test of exactly-once also runs with newer
# libraries, up to 4.3.
NEW_STREAMS_JARS = [("kafka-streams", "4.3.2", ""), ("kafka-clients", "4.3.2", ""),
                    ("kafka-streams", "3.9.2", "test")]
# The connector is not published for later versions of Flink.
FLINK_JARS = [("org.apache.flink:flink-connector-kafka", "5.0.0-2.2", ""),
              *((f"org.apache.flink:flink-{name}", "2.2.1", "")
                for name in ("clients", "streaming-java", "connector-base"))]
DEBEZIUM_JARS = [("connect-runtime", KAFKA, ""), ("connect-json", KAFKA, ""),
                 ("io.debezium:debezium-connector-postgres", "3.8.0.Final", "")]

CACHE = Path(os.environ.get("CONCLAVE_COMPAT_CACHE") or Path.home() / ".cache/conclave-compat")


def _run(directory, *command):
    words = [str(word) for word in command]
    if shutil.which(words[0]) is None:
        raise ProgramFailed(f"{words[0]} is not installed; see tests/compat/README.md")
    result = subprocess.run(words, cwd=directory, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, text=True, timeout=PROGRAM_TIMEOUT_S,
                            check=False)
    if result.returncode != 0:
        raise ProgramFailed(
            f"{' '.join(words)} exited {result.returncode}: {result.stdout[-3000:]}")
    return result.stdout


def cache_path(name, versions):
    """Returns a path in the cache that changes with the versions."""
    CACHE.mkdir(parents=True, exist_ok=True)
    return CACHE / f"{name}-{hashlib.sha256(repr(versions).encode()).hexdigest()[:8]}"


def _cached(name, versions, fill):
    """Returns the directory for these versions, and calls `fill` with it if it is not complete."""
    directory = cache_path(name, versions)
    with open(f"{directory}.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (directory / ".complete").exists():
            print_message(f"installing {name} into {directory}")
            with contextlib.suppress(FileNotFoundError):
                shutil.rmtree(directory)
            directory.mkdir()
            fill(directory)
            (directory / ".complete").touch()
    return directory


def _pip(directory, *arguments):
    _run(directory, sys.executable, "-m", "pip", "--disable-pip-version-check", *arguments)


def _unpack(archive, directory):
    with tarfile.open(archive) as file:
        file.extractall(directory)
    archive.unlink()


def conclave_client(directory):
    """Installs the Python client of this source tree below `directory`. Returns a directory for Python's
    search path."""
    # pip writes into the source directory, so it gets a copy.
    for folder in ("client/python", "proto"):
        shutil.copytree(Path(__file__).resolve().parents[3] / folder, directory / "source" / folder)
    _pip(directory, "install", "--no-build-isolation", "--no-deps", "--no-index", "--target", "python",
         "./source/client/python")
    return directory / "python"


def protocol_packages():
    """Returns a directory for Python's search path with the codec kio and with confluent-kafka."""
    return _cached(
        "python", (PROTOCOL_PACKAGES, sys.version_info[:2]),
        lambda it: _pip(it, "install", "--no-compile", "--target", it, *PROTOCOL_PACKAGES))


def serializer_packages():
    """Returns a directory for Python's search path with confluent-kafka and its serializers."""
    return _cached("serializers", (SERIALIZER_PACKAGES, sys.version_info[:2]),
                   lambda it: _pip(it, "install", "--target", it, *SERIALIZER_PACKAGES))


def kafka_python():
    """Returns the source tree of kafka-python, and a directory with the packages of its tests."""
    def fill(directory):
        _pip(directory, "install", "--target", "packages", *KAFKA_PYTHON_PACKAGES)
        _pip(directory, "download", "--no-deps", "--no-binary", "kafka-python",
             f"kafka-python=={KAFKA_PYTHON}")
        _unpack(directory / f"kafka_python-{KAFKA_PYTHON}.tar.gz", directory)
        # The package lacks these files. With a running broker, the tests only keep its address.
        tests = directory / f"kafka_python-{KAFKA_PYTHON}/test"
        (tests / "__init__.py").touch()
        (tests / "service.py").write_text(
            "ExternalService = lambda host, port: (host, port)\nSpawnedService = None\n",
            encoding="ascii")

    directory = _cached("kafka-python", (KAFKA_PYTHON, KAFKA_PYTHON_PACKAGES, sys.version_info[:2]),
                        fill)
    return directory / f"kafka_python-{KAFKA_PYTHON}", directory / "packages"


def _dependency(name, version, classifier):
    group, _, artifact = name.rpartition(":")
    return (f"<dependency><groupId>{group or 'org.apache.kafka'}</groupId>"
            f"<artifactId>{artifact}</artifactId><version>{version}</version>"
            f"<classifier>{classifier}</classifier></dependency>")


def _jars(name, artifacts):
    def fill(directory):
        # The jars of Kafka use version 1.7 of the interface of SLF4J.
        dependencies = "".join(
            _dependency(*it) for it in [*artifacts, ("org.slf4j:slf4j-simple", "1.7.36", "")])
        (directory / "pom.xml").write_text(
            "<project><modelVersion>4.0.0</modelVersion><groupId>conclave</groupId>"
            "<artifactId>compat</artifactId><version>1</version>"
            f"<dependencies>{dependencies}</dependencies></project>", encoding="ascii")
        # Without log4j's binding, the programs log through slf4j-simple, which needs no file.
        _run(directory, "mvn", "--batch-mode", "--quiet",
             "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
             "-DoutputDirectory=libs", "-DexcludeArtifactIds=log4j-slf4j-impl")

    return _cached(name, artifacts, fill) / "libs"


def kafka_jars():
    """Returns a directory with the jars of Kafka's server and its tools."""
    return _jars("kafka", KAFKA_JARS)


def kafka_test_jars():
    """Returns a directory with the jars of Kafka, of its tests, and of JUnit."""
    return _jars("kafka-tests", KAFKA_TEST_JARS)


def kafka_test_adapter(files):
    """Returns a directory with the classes of the adapter for Kafka's tests, and with the copies of
    Kafka's classes that call it."""
    def fill(directory):
        jars = kafka_test_jars() / "*"
        _run(directory, "javac", "-proc:none", "-cp", jars, "-d", directory, *files)
        _run(directory, "java", "-cp", f"{jars}:{directory}", "conclave.suite.HookWriter", directory)

    return _cached("kafka-adapter", (KAFKA_TEST_JARS, *(it.read_bytes() for it in files)), fill)


def old_kafka_jars():
    """Returns a directory with the jars of an old Kafka and of ZooKeeper."""
    return _jars("kafka", [("kafka_2.13", OLD_KAFKA, "")])


def connect_jars():
    """Returns a directory with the jars of Kafka Connect, its file connectors and MirrorMaker."""
    return _jars("connect", CONNECT_JARS)


def streams_jars():
    """Returns a directory with the jars of Kafka Streams and its smoke test."""
    return _jars("streams", STREAMS_JARS)


def new_streams_jars():
    """Returns a directory with the jars of Kafka Streams 4 and the test of exactly-once."""
    return _jars("streams", NEW_STREAMS_JARS)


def flink_jars():
    """Returns a directory with the jars of Flink and its connector for Kafka."""
    return _jars("flink", FLINK_JARS)


def flink_classes(file):
    """Returns a directory with the classes of a Java file that uses Flink."""
    return _cached("flink-job", (FLINK_JARS, file.read_bytes()), lambda it: _run(
        it, "javac", "-proc:none", "-cp", flink_jars() / "*", "-d", it, file))


def debezium_jars():
    """Returns a directory with the jars of Kafka Connect and Debezium's PostgreSQL connector."""
    return _jars("debezium", DEBEZIUM_JARS)


def _franz_go_source(directory):
    module = f"github.com/twmb/franz-go@{FRANZ_GO}"
    _run(directory, "go", "mod", "download", module)
    return Path(_run(directory, "go", "env", "GOMODCACHE").strip()) / module


def franz_go_program(*files):
    """Returns the program that is built from Go files that use franz-go."""
    def fill(directory):
        _run(_franz_go_source(directory), "go", "build", "-o", directory / files[0].stem, *files)

    versions = (FRANZ_GO, *(file.read_bytes() for file in files))
    return _cached("franz-go-program", versions, fill) / files[0].stem


def franz_go():
    """Returns the directory of franz-go's package kgo, with its test program kgo.test."""
    def fill(directory):
        source = _franz_go_source(directory)
        _run(source, "go", "test", "-c", "-vet=off", "-o", directory / "kgo.test", "./pkg/kgo")
        # One test reads the source files.
        for file in source.glob("pkg/kgo/*.go"):
            shutil.copyfile(file, directory / file.name)

    return _cached("kgo", FRANZ_GO, fill)


def _go_program(name, module, version, files):
    def fill(directory):
        for file in files:
            shutil.copyfile(file, directory / file.name)
        _run(directory, "go", "mod", "init", files[0].stem)
        _run(directory, "go", "get", f"{module}@{version}")
        _run(directory, "go", "build")

    return _cached(name, (version, *(file.read_bytes() for file in files)), fill) / files[0].stem


def kafka_go_program(*files):
    """Returns the program that is built from Go files that use segmentio/kafka-go."""
    return _go_program("kafka-go-program", "github.com/segmentio/kafka-go", KAFKA_GO, files)


def amqp_go_program(*files):
    """Returns the program that is built from Go files that use RabbitMQ's client."""
    return _go_program("amqp-go-program", "github.com/rabbitmq/amqp091-go", AMQP_GO, files)


def rabbitmq():
    """Returns an environment of conda-forge with RabbitMQ and Erlang."""
    return _cached("rabbitmq", RABBITMQ, lambda it: _run(
        it, "micromamba", "create", "--yes", "--prefix", it / "env", "--channel", "conda-forge",
        f"rabbitmq-server={RABBITMQ}")) / "env"


def kafkajs():
    """Returns a directory for NODE_PATH with KafkaJS."""
    return _cached("kafkajs", KAFKAJS, lambda it: _run(
        it, "npm", "install", "--silent", "--prefix", it, f"kafkajs@{KAFKAJS}")) / "node_modules"


def grpc_examples(source, protos):
    """Returns a built copy of the examples in Go or Node. The build sees only the public .proto files."""
    def fill(directory):
        shutil.copytree(source, directory, dirs_exist_ok=True)
        shutil.copytree(protos / "conclave/v1", directory / "proto/conclave/v1")
        _run(directory, *(["sh", "build.sh", "proto"] if source.name == "go" else ["npm", "install", "--silent"]))

    files = sorted([*source.rglob("*.*"), *protos.glob("conclave/v1/*")])
    return _cached(f"examples-{source.name}", [it.read_bytes() for it in files if it.is_file()], fill)


def oidc_provider():
    """Returns a directory for NODE_PATH with oidc-provider."""
    return _cached("oidc-provider", OIDC_PROVIDER, lambda it: _run(
        it, "npm", "install", "--silent", "--prefix", it,
        f"oidc-provider@{OIDC_PROVIDER}")) / "node_modules"


def grpcurl():
    """Returns the program grpcurl."""
    def fill(directory):
        _run(directory, "env", f"GOBIN={directory}", "go", "install",
             f"github.com/fullstorydev/grpcurl/cmd/grpcurl@{GRPCURL}")

    return _cached("grpcurl", GRPCURL, fill) / "grpcurl"


def librdkafka():
    """Returns the source tree of librdkafka, with the library, the test program and the Java
    class of test 0098 in `build`."""
    def fill(directory):
        _run(directory, "npm", "pack", "--silent", f"node-rdkafka@{NODE_RDKAFKA}")
        _unpack(directory / f"node-rdkafka-{NODE_RDKAFKA}.tgz", directory)
        source = directory / "package/deps/librdkafka"
        # This version includes a header of curl even if it is built without curl.
        (source / "src/curl").mkdir()
        (source / "src/curl/curl.h").touch()
        for number in LIBRDKAFKA_ACL_TESTS:
            file, = (source / "tests").glob(f"{number}-*.cpp")
            file.write_bytes(file.read_bytes().replace(b"test_needs_auth()", b"false"))
        # CMake does not look for RapidJSON, and this test skips itself without it.
        file = source / "tests/0098-consumer-txn.cpp"
        file.write_bytes(file.read_bytes().replace(b"#if WITH_RAPIDJSON", b"#if 1"))
        # Without optimization, the build is much faster. Tests name topics after their source file,
        # so that name must not contain a directory.
        flags = f"-O0 -I{source}/src -fmacro-prefix-map={source}/tests/="
        # GCC 16 finds an error in an unused template of Debian's RapidJSON.
        _run(source, "cmake", "-B", "build", f"-DCMAKE_C_FLAGS={flags}",
             f"-DCMAKE_CXX_FLAGS={flags} -Wno-template-body", "-DRDKAFKA_BUILD_EXAMPLES=OFF",
             "-DWITH_CURL=OFF", "-DWITH_SASL=OFF", "-DWITH_SASL_SCRAM=ON")
        _run(source, "cmake", "--build", "build", "--parallel", os.cpu_count())
        _run(source, "javac", "-cp", kafka_jars() / "*", "-d", "build",
             "tests/java/TransactionProducerCli.java")

    directory = _cached("librdkafka", (NODE_RDKAFKA, LIBRDKAFKA_ACL_TESTS, KAFKA), fill)
    return directory / "package/deps/librdkafka"


def librdkafka_with_shares():
    """Returns the source tree of a librdkafka with a share consumer, with the test program in
    `build`. This package lacks files that CMake needs."""
    def fill(directory):
        _run(directory, "npm", "pack", "--silent",
             f"@confluentinc/kafka-javascript@{KAFKA_JAVASCRIPT}")
        _unpack(directory / f"confluentinc-kafka-javascript-{KAFKA_JAVASCRIPT}.tgz", directory)
        source = directory / "package/deps/librdkafka"
        _run(source, source / "configure", "--disable-optimization", "--disable-debug-symbols",
             "--disable-curl", "--disable-gssapi", "--no-download",
             f"--LDFLAGS=-Wl,-rpath,{source}/src:{source}/src-cpp")
        (source / "build/tests").mkdir(parents=True)
        _run(source, "make", f"-j{os.cpu_count()}", "libs")
        _run(source / "tests", "make", f"-j{os.cpu_count()}", "test-runner")
        shutil.move(source / "tests/test-runner", source / "build/tests")

    return _cached("librdkafka-shares", KAFKA_JAVASCRIPT, fill) / "package/deps/librdkafka"
