// Keeps the view in the URL, so that users can share it and go back.
import { AnchorHTMLAttributes, MouseEvent, useMemo, useSyncExternalStore } from "react";

function subscribe(listener: () => void) {
  window.addEventListener("popstate", listener);
  return () => window.removeEventListener("popstate", listener);
}

export function useUrl() {
  const href = useSyncExternalStore(subscribe, () => location.href);
  return useMemo(() => new URL(href), [href]);
}

export function navigate(url: string, replace = false) {
  const oldPath = location.pathname;
  history[replace ? "replaceState" : "pushState"](null, "", url);
  window.dispatchEvent(new PopStateEvent("popstate"));
  if (location.pathname !== oldPath) window.scrollTo(0, 0);
}

/** Returns a URL with the parameters that are not empty. */
export function withQuery(path: string, parameters: Record<string, string>) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== "")).toString();
  return query ? `${path}?${query}` : path;
}

/** Like useState(), for a parameter of the URL. A change adds no step to the browser's history. */
export function useParameter(name: string): [string, (value: string) => void] {
  const set = (value: string) =>
    navigate(
      withQuery(location.pathname, { ...Object.fromEntries(new URLSearchParams(location.search)), [name]: value }),
      true,
    );
  return [useUrl().searchParams.get(name) ?? "", set];
}

export const topicUrl = (topic: string, tab = "") => `/topics/${encodeURIComponent(topic)}${tab && "/" + tab}`;

/** A browser would remove the names "." and ".." from a path. */
export const groupUrl = (group: string) =>
  /^\.\.?$/.test(group) ? `/groups/-?name=${group}` : `/groups/${encodeURIComponent(group)}`;

export function Link(props: AnchorHTMLAttributes<HTMLAnchorElement> & { href: string }) {
  const follow = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(props.href);
  };
  return <a {...props} onClick={follow} />;
}
