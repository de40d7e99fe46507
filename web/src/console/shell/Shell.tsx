// The frame around every page: menu, state of the connection and warnings.
import {LogOut, Menu, Pause, Play} from "lucide-preact";
import {Fragment} from "preact";
import {useErrorBoundary, useState} from "preact/hooks";
import {Alert, Badge, Brand, Button, type Parent} from "../../shared/components";
import {ThemeButton} from "../../shared/theme";
import {isDisconnected, projectProblem} from "../api/client";
import {signOut} from "../api/provider";
import {isPaused} from "../api/query";
import {hasLeftForeignLink, holder, may, tokenProblem} from "../api/session";
import {HealthAlerts} from "../cluster/health";
import {ClusterAlerts, cluster} from "../cluster/status";
import {ProjectPicker, RevisionFollower} from "../projects/picker";
import {Dialog} from "../ui/dialogs";
import {Failure, Toast, WriteWarnings, dismissWarnings} from "../ui/feedback";
import {sentence} from "../ui/format";
import {focusTitle} from "../ui/layout";
import {link, route} from "./location";
import {MENU, isInMenu, resolve} from "./pages";
import {SignInForm} from "./SignIn";

/** A token may have fewer grants than its role allows. */
function access() {
  if (may.value.write) return "May edit";
  return may.value.hangUp ? "May manage calls" : "Read-only";
}

function Sidebar({current}: {current?: string}) {
  const [isOpen, setOpen] = useState(false);
  const groups = Object.entries(MENU).filter(([, sections]) => sections.some(isInMenu));
  const leavePage = () => {
    setOpen(false);
    dismissWarnings();
  };
  return (
    <nav class="sidebar" aria-label="Pages">
      <button class="visually-hidden-focusable btn btn-plain" onClick={focusTitle}>
        Skip to the content
      </button>
      <div class="hstack justify-content-between px-lg-2">
        <Brand />
        <span class="d-lg-none">
          <Button icon={Menu} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            Menu
          </Button>
        </span>
      </div>
      <div class={`nav vstack flex-nowrap d-lg-flex ${isOpen ? "" : "d-none"}`}>
        {groups.map(([group, sections]) => (
          <Fragment key={group}>
            <small class="px-2 pt-4 pb-1">{group}</small>
            {sections.filter(isInMenu).map(({path, title, icon: Icon}) => (
              <a class="nav-link" href={link(path)} aria-current={path === current && "page"} onClick={leavePage}>
                <Icon size={17} />
                {title}
              </a>
            ))}
          </Fragment>
        ))}
        <div class="account hstack gap-2 justify-content-between mt-auto px-2">
          <div>
            <strong class="text-break">{holder.value.name}</strong>
            <small>Role: {holder.value.role}</small>
            <small>{access()}</small>
          </div>
          <Button icon={LogOut} label="Sign out" onClick={signOut} />
        </div>
      </div>
    </nav>
  );
}

function ConnectionBadge() {
  if (tokenProblem.value) return <Badge tone="danger">Signed out</Badge>;
  if (isDisconnected.value) return <Badge tone="danger">Offline</Badge>;
  if (projectProblem.value) return <Badge tone="danger">Not served</Badge>;
  return isPaused.value ? <Badge tone="warning">Paused</Badge> : <Badge tone="success">Live</Badge>;
}

function StatusBar() {
  const status = cluster.value;
  return (
    <header class="status-bar hstack gap-2">
      <span role="status">
        <ConnectionBadge />
      </span>
      <small class="me-auto">
        {status &&
          [status.cluster, `node ${status.node_id}`, `revision ${status.revision}`].filter(Boolean).join(" · ")}
      </small>
      <ProjectPicker />
      <Button
        icon={isPaused.value ? Play : Pause}
        label={isPaused.value ? "Resume updates" : "Pause updates"}
        onClick={() => (isPaused.value = !isPaused.value)}
      />
      <ThemeButton />
    </header>
  );
}

function ConnectionAlert() {
  const others = cluster.value?.members.filter(({node_id, http}) => http && node_id !== cluster.value?.node_id) ?? [];
  return (
    <Alert tone="danger" title={`The connection to ${location.host} is lost`} announce>
      The data below may be outdated. Your input is kept, and the console reconnects by itself.
      {others.length > 0 && " Other nodes:"}
      {others.map(({node_id, http}) => (
        <a class="alert-link ms-2" href={`//${http}/console${location.hash}`} target="_blank">
          node&nbsp;{node_id}
        </a>
      ))}
    </Alert>
  );
}

/** Keeps the menu working if a page fails on data that it does not expect. */
function ErrorBoundary({children}: Parent) {
  const [error] = useErrorBoundary((error) => console.error(error));
  return error ? <Failure error={new Error(`This page cannot be shown: ${error}`)} /> : <>{children}</>;
}

export function Shell() {
  const {section, page} = resolve(route.value.path);
  return (
    <div class="shell">
      <Sidebar current={section?.path} />
      <StatusBar />
      <main class="vstack gap-3">
        {isDisconnected.value && <ConnectionAlert />}
        {projectProblem.value && (
          <Alert tone="danger" title={sentence(projectProblem.value)} announce>
            Its new calls and requests are rejected, and the data below may be outdated.
          </Alert>
        )}
        {hasLeftForeignLink && !route.value.path && (
          <Alert tone="warning" announce>
            The link leads into a project that you cannot enter, so this is your own.
          </Alert>
        )}
        {may.value.watchCluster && <ClusterAlerts />}
        {may.value.read && !may.value.readCluster && <RevisionFollower />}
        {may.value.read && <HealthAlerts />}
        <WriteWarnings />
        <ErrorBoundary key={route.value.path}>{page}</ErrorBoundary>
        <Toast />
      </main>
      {/* The page stays mounted below the dialog, and so keeps its input. */}
      {tokenProblem.value && (
        <Dialog title="Sign in again">
          <Alert tone="warning" announce>
            {tokenProblem.value} Your unsaved input is kept.
          </Alert>
          <SignInForm />
          <Button onClick={signOut}>Sign out and discard the input</Button>
        </Dialog>
      )}
    </div>
  );
}
