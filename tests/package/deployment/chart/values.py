"""Checks what the chart renders."""

import yaml

from chart.cluster import CHART
from steps import VERSION, expect_equal, expect_in, run


def render(options):
    objects = yaml.load_all(run(f"helm template conclave {CHART} {options}"), yaml.CSafeLoader)
    return {(each["kind"], each["metadata"]["name"]): each for each in objects if each}


def the_chart_passes_lint_and_renders_no_secret():
    for options in ["", "--set external.enabled=true,external.type=NodePort,external.host=a.example.com "
                    "--set brokers.storage.volumes=3,brokers.antiAffinity=preferred,admin.enabled=true",
                    "--set console.enabled=false", "--set console=null", "--set console.resources=null,console.hostNames=null"]:
        run(f"helm lint --strict {CHART} {options}")
        objects = render(options)
        assert "insecure" not in str(objects).lower()
        assert not any(kind == "Secret" or name == "conclave-founding" for kind, name in objects)
    expect_equal(render(""), render(""))
    expect_equal(yaml.safe_load((CHART / "Chart.yaml").read_text())["appVersion"], VERSION)


def wrong_values_are_refused():
    for values, error in {
            r"'brokers.settings.security\.insecure=true'": "installs only secured clusters",
            r"'controllers.settings.security\.insecure=true'": "installs only secured clusters",
            "brokers.settings.security.insecure=true": "security",
            r"'brokers.settings.tls\.dir=/x'": "the chart sets itself",
            "external.enabled=true": "external.host is empty",
            "external.enabled=true,external.host=a.example.com": "must contain {id}",
            "replaceLostDisk.conclave-broker-1=true": "replaceLostDisk",
            "console.hostNames={a:1}": "hostNames",
            "bucket.url=s3://bucket": "url",
            "broker.replicas=4": "broker"}.items():
        expect_in(error, run(f"helm template conclave {CHART} --set {values}", fails=True))


def rights_in_one_namespace_can_be_enough():
    assert all("namespace" in each["metadata"] for each in render("--set brokers.rackLabel=,guard.enabled=false").values())


def the_brokers_allow_the_endpoint_of_the_bucket():
    for query, endpoint in {"region=eu-west-1": "https://s3.eu-west-1.amazonaws.com",
                            "endpoint=https://store:9000&region=a": "https://store:9000"}.items():
        pod = render(f"--set 'bucket.url=s3://b/p?{query}'")["StatefulSet", "conclave-broker"]["spec"]["template"]
        expect_in(f'"bucket.allowed" = "{endpoint}"', pod["metadata"]["annotations"]["conclave/broker.toml"])


def the_network_policies_open_only_the_named_ports():
    def open_ports(options):
        ports = set()
        for (kind, _), each in render(options).items():
            if kind == "NetworkPolicy":
                own, *others = each["spec"]["ingress"]
                expect_equal(own["from"], [{"podSelector": {"matchLabels": {
                    "app.kubernetes.io/name": "conclave", "app.kubernetes.io/instance": "conclave"}}}])
                ports |= {port["port"] for rule in others for port in rule["ports"]}
        return ports

    nobody = """--set-json 'networkPolicy={"clients": [], "console": [], "monitoring": []}'"""
    expect_equal(open_ports(""), {7380, 7400, 7480, 7500, 9092})
    expect_equal(open_ports(nobody), set())
    expect_equal(open_ports(f"{nobody} --set external.enabled=true,external.type=NodePort,external.host=a"), {7404, 9094})


STEPS = [
    the_chart_passes_lint_and_renders_no_secret,
    wrong_values_are_refused,
    rights_in_one_namespace_can_be_enough,
    the_brokers_allow_the_endpoint_of_the_bucket,
    the_network_policies_open_only_the_named_ports,
]
