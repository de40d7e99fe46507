import {effect, signal} from "@preact/signals";
import {Moon, Sun} from "lucide-preact";
import {Button} from "./components";

const STORAGE_KEY = "tandem.theme";
const system = matchMedia("(prefers-color-scheme: dark)");
const systemTheme = () => (system.matches ? "dark" : "light");
const preferredTheme = () => localStorage.getItem(STORAGE_KEY) ?? systemTheme();
const theme = signal(preferredTheme());

system.addEventListener("change", () => (theme.value = preferredTheme()));
effect(() => document.documentElement.setAttribute("data-bs-theme", theme.value));

/** Switches between light and dark. After a switch back, the page follows the system again. */
export function ThemeButton() {
  const other = theme.value === "dark" ? "light" : "dark";
  const toggle = () => {
    if (other === systemTheme()) localStorage.removeItem(STORAGE_KEY);
    else localStorage.setItem(STORAGE_KEY, other);
    theme.value = other;
  };
  return <Button icon={other === "dark" ? Moon : Sun} label={`Use the ${other} theme`} onClick={toggle} />;
}
