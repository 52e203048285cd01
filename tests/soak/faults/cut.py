"""Separates a node from some other nodes. The clients still reach all of them."""

WEIGHT = 2
SINGLE_WEIGHT = 4


def inject(fault):
    node, cluster = fault.take(), fault.cluster
    others = fault.random.choice(
        [cluster.nodes(), cluster.controllers, cluster.brokers, fault.random.sample(cluster.nodes(), 2)])
    others = [it for it in others if it is not node]
    one_way = fault.random.random() < 0.4
    text = f"{node} {'accepts no connections' if one_way else 'is cut off'} from {', '.join(map(str, others))}."
    with fault.active(text), node.host.cut_from([it.host for it in others], one_way):
        fault.hold()
