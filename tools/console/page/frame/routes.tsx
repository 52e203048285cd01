import { Component, ReactNode } from "react";
import { AclsView } from "../administration/acls_view";
import { BalancerView } from "../administration/balancer_view";
import { BucketView } from "../administration/bucket_view";
import { LinksView } from "../administration/links_view";
import { TransactionsView } from "../administration/transactions_view";
import { UsersView } from "../administration/users_view";
import { ClientsView } from "../clients/clients_view";
import { GroupView } from "../groups/group_view";
import { GroupsView, QueuesView } from "../groups/groups_view";
import { BrokerView } from "../overview/broker_view";
import { Overview } from "../overview/overview";
import { Empty, Notice } from "../parts/basics";
import { Link, useUrl } from "../parts/router";
import { SettingsView } from "../settings/settings_view";
import { TopicView } from "../topics/topic_view";
import { TopicsView } from "../topics/topics_view";

const LISTS = new Map([
  ["", Overview],
  ["topics", TopicsView],
  ["groups", GroupsView],
  ["queues", QueuesView],
  ["clients", ClientsView],
  ["transactions", TransactionsView],
  ["balancer", BalancerView],
  ["bucket", BucketView],
  ["links", LinksView],
  ["settings", SettingsView],
  ["users", UsersView],
  ["acls", AclsView],
]);

function decoded(part: string) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

function viewFor(url: URL) {
  const [section, name = "", tab = ""] = url.pathname.split("/").slice(1).map(decoded);
  if (section === "topics" && name) return <TopicView key={name} name={name} tab={tab} />;
  if (section === "brokers" && /^\d{1,10}$/.test(name)) return <BrokerView key={name} id={Number(name)} />;
  const group = url.searchParams.get("name") ?? name;
  if (section === "groups" && name) return <GroupView key={group} name={group} />;
  const List = LISTS.get(section);
  if (List && !name) return <List />;
  return (
    <Empty icon="search" title="This page does not exist">
      <Link href="/">Go to the overview</Link>
    </Empty>
  );
}

/** Keeps the navigation usable if a view has a bug. */
class ErrorBoundary extends Component<{ path: string; children: ReactNode }, { path: string; error?: Error }> {
  state: { path: string; error?: Error } = { path: this.props.path };
  static getDerivedStateFromError = (error: Error) => ({ error });
  static getDerivedStateFromProps = ({ path }: { path: string }, state: { path: string }) =>
    path === state.path ? null : { path, error: undefined };

  render() {
    const { error } = this.state;
    return error ? (
      <Notice tone="bad" title="This view has failed. Reload the page, and please report the error.">
        {String(error)}
      </Notice>
    ) : (
      this.props.children
    );
  }
}

/** Shows the view that the URL names. */
export function Routes() {
  const url = useUrl();
  return <ErrorBoundary path={url.pathname}>{viewFor(url)}</ErrorBoundary>;
}
