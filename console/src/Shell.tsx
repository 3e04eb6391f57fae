import {
  Bell,
  Building2,
  Settings as Cog,
  DatabaseBackup,
  Folder,
  Gauge,
  History,
  type IconNode,
  LayoutDashboard,
  ListChecks,
  LogOut,
  Menu,
  Monitor,
  Network,
  ScrollText,
  Server,
  Share2,
  UserRound,
  Users as UsersIcon,
} from "lucide";
import { useEffect, useRef, useState } from "preact/hooks";
import { type Api, isUser, logOut, may, origin, session } from "./api";
import { consoles, useOverview } from "./failover";
import { Account } from "./pages/Account";
import { Audit } from "./pages/Audit";
import { Backups } from "./pages/Backups";
import { Clients } from "./pages/Clients";
import { Domain } from "./pages/Domain";
import { Events } from "./pages/Events";
import { Files } from "./pages/Files";
import { Jobs } from "./pages/Jobs";
import { Machines } from "./pages/Machines";
import { Nodes } from "./pages/Nodes";
import { Health, Overview } from "./pages/Overview";
import { Quotas } from "./pages/Quotas";
import { Settings } from "./pages/Settings";
import { Shares } from "./pages/Shares";
import { Snapshots } from "./pages/Snapshots";
import { Users } from "./pages/Users";
import { link, parameter, place } from "./place";
import type { Answer } from "./polling";
import { Remedies } from "./Remedies";
import { AdviceButtons, type Advised } from "./ui/Advice";
import { Dialog } from "./ui/Dialog";
import { Badge, Brand, Failure, Icon, Person } from "./ui/parts";

const home = { title: "Overview", icon: LayoutDashboard, Page: Overview, hasVolume: true };
const pages = [
  home,
  { title: "Files", icon: Folder, Page: Files, hasVolume: true },
  { title: "Snapshots", icon: History, Page: Snapshots, hasVolume: true },
  { title: "Backups", icon: DatabaseBackup, Page: Backups, hasVolume: false },
  { title: "Shares", icon: Share2, Page: Shares, hasVolume: false },
  { title: "Users", icon: UsersIcon, Page: Users, hasVolume: false },
  { title: "Domain", icon: Building2, Page: Domain, hasVolume: false },
  { title: "Quotas", icon: Gauge, Page: Quotas, hasVolume: true },
  { title: "Clients", icon: Monitor, Page: Clients, hasVolume: false },
  { title: "Machines", icon: Network, Page: Machines, hasVolume: false },
  { title: "Nodes", icon: Server, Page: Nodes, hasVolume: true },
  { title: "Jobs", icon: ListChecks, Page: Jobs, hasVolume: true },
  { title: "Events", icon: Bell, Page: Events, hasVolume: false },
  { title: "Audit", icon: ScrollText, Page: Audit, hasVolume: false },
  { title: "Settings", icon: Cog, Page: Settings, hasVolume: false },
  { title: "Account", icon: UserRound, Page: Account, hasVolume: false },
];

export function Shell() {
  const overview = useOverview();
  const cluster = overview.value;
  // Bookmarks may still have the former address of the page Users.
  const path = place.value.pathname === "/people" ? "/users" : place.value.pathname;
  const { title, Page, hasVolume } = pages.find((page) => `/${page.title.toLowerCase()}` === path) ?? home;
  const volume = cluster?.volumes.find((one) => one.name === (parameter("volume") || "files")) ?? cluster?.volumes[0];
  const main = useRef<HTMLElement>(null);
  useEffect(() => {
    document.title = `${title} · Nasgate`;
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [title]);
  const entries = pages.filter(
    (page) => ((page.Page !== Audit && page.Page !== Jobs) || may("operator")) && (page.Page !== Account || isUser()),
  );
  const remedies = (of: Advised) => cluster && volume && <Remedies of={of} here={title} cluster={cluster} volume={volume} />;
  return (
    <div class="shell">
      <Navigation key={title} here={title} entries={entries} alerts={cluster?.alerts.length ?? 0} />
      <AdviceButtons.Provider value={remedies}>
        <main ref={main} tabIndex={-1} aria-busy={!cluster}>
          <Connection overview={overview} />
          <header>
            {title === home.title && cluster && !overview.error ? <Health of={cluster.health} alerts={cluster.alerts} /> : <h1>{title}</h1>}
            {hasVolume && cluster && cluster.volumes.length > 1 && (
              <select
                aria-label="Volume"
                value={volume?.name}
                onInput={(event) => location.assign(link(title.toLowerCase(), { volume: event.currentTarget.value }))}
              >
                {cluster.volumes.map((one) => (
                  <option>{one.name}</option>
                ))}
              </select>
            )}
          </header>
          {cluster && volume && <Page key={volume.name} cluster={cluster} volume={volume} />}
          <Dialog />
        </main>
      </AdviceButtons.Provider>
    </div>
  );
}

export function Navigation({ here, entries, alerts = 0 }: { here: string; entries: { title: string; icon: IconNode }[]; alerts?: number }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <nav aria-label="Pages" class={isOpen ? "open" : ""}>
      <div class="top">
        <Brand />
        <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          <Icon of={Menu} />
          Menu
        </button>
      </div>
      {entries.map(({ title, icon }) => (
        <a href={link(title.toLowerCase())} aria-current={title === here ? "page" : undefined}>
          <Icon of={icon} />
          {title}
          {title === "Events" && alerts > 0 && <Badge tone="warning" text={`${alerts}`} />}
        </a>
      ))}
      <div class="visitor">
        <Person name={session.value?.name ?? ""} />
        {may("viewer") && <small>{session.value?.role}</small>}
        <button type="button" class="quiet" onClick={logOut}>
          <Icon of={LogOut} />
          Log out
        </button>
      </div>
    </nav>
  );
}

function Connection({ overview: { value, error } }: { overview: Answer<Api["Overview"]> }) {
  const here = value?.gateways[0]?.name;
  if (error?.status !== 0) {
    if (error || origin.value === location.origin) return <Failure error={error} />;
    return (
      <p class="note calm" role="status">
        Now connected to gateway <a href={origin.value}>{here}</a>.
      </p>
    );
  }

  return (
    <p class="note bad" role="alert">
      The gateway is not responding, so this page is out of date. Retrying.{" "}
      {[...consoles]
        .filter(([name]) => name !== here)
        .map(([name, address]) => (
          <a href={address}>Open gateway {name}. </a>
        ))}
    </p>
  );
}
