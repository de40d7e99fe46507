// The table of pages.
import {
  Activity,
  Bot,
  Boxes,
  Cable,
  CassetteTape,
  FlaskConical,
  Gauge,
  Globe,
  Hash,
  Headset,
  History,
  KeyRound,
  LayoutDashboard,
  Phone,
  Server,
  Split,
  Users,
  Webhook,
  type LucideIcon,
} from "lucide-preact";
import type {ComponentChild} from "preact";
import {Card, Empty} from "../../shared/components";
import {AccountsPage} from "../accounts/AccountsPage";
import {AgentsPage} from "../agents/AgentsPage";
import {holder, includes, may, type Role} from "../api/session";
import {CallPage} from "../calls/CallPage";
import {CallsPage} from "../calls/CallsPage";
import {DryRunPage} from "../calls/DryRunPage";
import {EditorPage} from "../catalog/EditorPage";
import {KINDS} from "../catalog/kinds";
import {ListPage} from "../catalog/ListPage";
import {ObjectPage} from "../catalog/ObjectPage";
import {ClusterPage} from "../cluster/ClusterPage";
import {EventsPage} from "../cluster/EventsPage";
import {OverviewPage} from "../cluster/OverviewPage";
import {TrunksPage} from "../statistics/TrunksPage";
import {DiffPage, HistoryPage} from "../history/HistoryPage";
import {KeysPage} from "../keys/KeysPage";
import {NumbersPage} from "../numbers/NumbersPage";
import {RecordingsPage} from "../recordings/RecordingsPage";
import {ProjectsPage} from "../projects/ProjectsPage";
import {RoomPage} from "../rooms/RoomPage";
import {RoomsPage} from "../rooms/RoomsPage";
import {Page} from "../ui/layout";
import {UsagePage} from "../usage/UsagePage";
import {WebhooksPage} from "../webhooks/WebhooksPage";

/** The grant and the lowest role behind each permission that a page can need. */
const NEEDS = {
  read: {grant: "sip.read", role: "viewer"},
  readCluster: {grant: "sip.read in the default project", role: "viewer"},
  listRooms: {grant: "video.roomList", role: "viewer"},
  listen: {grant: "video.roomRecord", role: "application"},
  write: {grant: "sip.admin", role: "editor"},
  manageKeys: {grant: "sip.admin", role: "admin"},
} satisfies Record<string, {grant: string; role: Role}>;

interface Section {
  path: string;
  title: string;
  icon: LucideIcon;
  /** "read" by default. */
  needs?: keyof typeof NEEDS;
  /** Whether the menu shows it; always by default. */
  isListed?(): boolean;
  /** Receives the further segments of the path. */
  page(rest: string[]): ComponentChild;
}

/** The paths below a section are KIND/new, KIND/ID and KIND/ID/edit. */
function catalogSection(path: string, title: string, icon: LucideIcon, summary: string, List = ListPage): Section {
  const kinds = KINDS.filter((kind) => kind.section === path);
  const page = ([name, id, action]: string[]) => {
    const kind = kinds.find((kind) => kind.name === name);
    if (!kind || !id) return <List title={title} summary={summary} kinds={kinds} />;
    if (id !== "new" && action !== "edit") return <ObjectPage kind={kind} id={id} />;
    return may.value.write ? <EditorPage kind={kind} id={id === "new" ? "" : id} /> : forbidden("write");
  };
  return {path, title, icon, page};
}

export const MENU: Record<string, Section[]> = {
  Traffic: [
    {path: "overview", title: "Overview", icon: LayoutDashboard, page: () => <OverviewPage />},
    {path: "calls", title: "Calls", icon: Phone, page: ([id]) => (id ? <CallPage id={id} /> : <CallsPage />)},
    {
      path: "rooms",
      title: "Rooms",
      icon: Users,
      needs: "listRooms",
      page: ([view]) => (view === "room" ? <RoomPage /> : <RoomsPage />),
    },
    {path: "agents", title: "Agents", icon: Bot, page: () => <AgentsPage />},
    {path: "recordings", title: "Recordings", icon: CassetteTape, needs: "listen", page: () => <RecordingsPage />},
    {path: "events", title: "Events", icon: Activity, page: () => <EventsPage />},
  ],
  Routing: [
    {path: "numbers", title: "Numbers", icon: Hash, page: () => <NumbersPage />},
    catalogSection("trunks", "Trunks", Cable, "Inbound trunks admit calls. Outbound trunks place them.", TrunksPage),
    catalogSection("rules", "Rules", Split, "A dispatch rule selects the destination of an admitted call."),
    catalogSection(
      "accounts",
      "Accounts",
      Headset,
      "Phones register with an account, call, and are called.",
      AccountsPage,
    ),
    catalogSection(
      "routes",
      "Routes",
      Globe,
      "A route set selects the trunks of outbound calls, and a country route their regions.",
    ),
    {path: "dry-run", title: "Dry run", icon: FlaskConical, page: () => <DryRunPage />},
    {
      path: "history",
      title: "History",
      icon: History,
      page: ([view]) => (view === "diff" ? <DiffPage /> : <HistoryPage />),
    },
  ],
  System: [
    {path: "cluster", title: "Cluster", icon: Server, needs: "readCluster", page: () => <ClusterPage />},
    {path: "keys", title: "API keys", icon: KeyRound, needs: "manageKeys", page: () => <KeysPage />},
    {
      path: "projects",
      title: "Projects",
      icon: Boxes,
      isListed: () => may.value.manageProjects || holder.value.has_projects,
      page: () => <ProjectsPage />,
    },
    {path: "webhooks", title: "Webhooks", icon: Webhook, page: () => <WebhooksPage />},
    {path: "usage", title: "Usage", icon: Gauge, page: () => <UsagePage />},
  ],
};

const notice = (title: string, text: string) => (
  <Page title={title}>
    <Card flush>
      <Empty>{text}</Empty>
    </Card>
  </Page>
);

function forbidden(permission: keyof typeof NEEDS) {
  // Only a token that can read lacks the cluster because of its project.
  const {grant, role} = NEEDS[permission === "readCluster" && !may.value.read ? "read" : permission];
  const text = includes(holder.value.role, role)
    ? `This page needs the grant ${grant}. Sign in with another token.`
    : `This page needs the role ${role}, and yours is ${holder.value.role}. Ask an admin for it.`;
  return notice("No permission", text);
}

const isAllowed = ({needs = "read"}: Section) => may.value[needs];
export const isInMenu = (section: Section) => isAllowed(section) && (section.isListed?.() ?? true);

/** The empty path stands for the first page that the token may see. */
export function resolve(path: string) {
  const [first, ...rest] = path.split("/");
  const section = Object.values(MENU)
    .flat()
    .find(first ? ({path}) => path === first : isAllowed);
  if (!section) return {page: notice("Page not found", "Choose a page from the menu.")};
  return {section, page: isAllowed(section) ? section.page(rest) : forbidden(section.needs ?? "read")};
}
