// Light or dark. The page follows the system until the user chooses.
import { useSyncExternalStore } from "react";

const THEME_KEY = "conclave-theme";
const system = matchMedia("(prefers-color-scheme: dark)");
const listeners = new Set<() => void>();

function applyTheme() {
  document.documentElement.dataset.theme = localStorage.getItem(THEME_KEY) ?? (system.matches ? "dark" : "light");
  listeners.forEach((listener) => listener());
}
system.addEventListener("change", applyTheme);
applyTheme();

function subscribe(listener: () => void) {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

export const useTheme = () => useSyncExternalStore(subscribe, () => document.documentElement.dataset.theme);

export function setTheme(theme: string) {
  localStorage.setItem(THEME_KEY, theme);
  applyTheme();
}
