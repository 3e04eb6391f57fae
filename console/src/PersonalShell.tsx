import { Folder, UserRound } from "lucide";
import { useEffect } from "preact/hooks";
import type { Api } from "./api";
import { Restorable } from "./files/Restore";
import { Account } from "./pages/Account";
import { Files } from "./pages/Files";
import { Timeline } from "./pages/Timeline";
import { link, type PageProps, parameter, place } from "./place";
import { type Answer, useResource } from "./polling";
import { Navigation } from "./Shell";
import { Dialog } from "./ui/Dialog";
import { Badge, Card, Icon, Name } from "./ui/parts";
import { Table } from "./ui/Table";

type Volumes = Answer<Api["GatheredOwnFolders"]>;

const entries = [
  { title: "Files", icon: Folder },
  { title: "Account", icon: UserRound },
];

/** The console of a user without a role: the shared folders, their history, and the account. */
export function PersonalShell() {
  const volumes = useResource<Api["GatheredOwnFolders"]>("account/folders", 30);
  const title = place.value.pathname === "/account" ? "Account" : "Files";
  useEffect(() => {
    document.title = `${title} · Nasgate`;
  }, [title]);
  return (
    <div class="shell">
      <Navigation key={title} here={title} entries={entries} />
      <main>
        <header>
          <h1>{title}</h1>
        </header>
        {title === "Account" ? <Account /> : <OwnFiles volumes={volumes} />}
        <Dialog />
      </main>
    </div>
  );
}

function OwnFiles({ volumes }: { volumes: Volumes }) {
  const [name, path] = [parameter("volume"), parameter("path")];
  const volume = volumes.value?.items.find((one) => one.volume === name);
  const above = volume?.folders.filter((folder) => `${path || "/"}/`.startsWith(`${folder.path.replace(/\/$/, "")}/`)) ?? [];
  if (!volume || !path || above.length === 0) return <Folders volumes={volumes} />;

  const history = volume.historySince && { since: volume.historySince };
  return (
    <Restorable.Provider value={above.some((folder) => !folder.readOnly)}>
      {place.value.pathname !== "/snapshots" ? (
        // The page needs only the volume's name, and whether it has a history.
        <Files key={name} {...({ volume: { name, history } } as PageProps)} />
      ) : history ? (
        <Timeline key={name} volume={name} since={Date.parse(history.since) + 1000} snapshots={volume.snapshots} />
      ) : (
        <p>Earlier versions are not kept here.</p>
      )}
    </Restorable.Provider>
  );
}

function Folders({ volumes: { value, error } }: { volumes: Volumes }) {
  const items = value?.items.flatMap(({ volume, folders }) => folders.map((folder) => ({ ...folder, volume }))) ?? [];
  return (
    <Card title="Your shared folders">
      <Table
        of={{ value: value && { items, silent: value.silent }, error }}
        keyOf={(folder) => folder.name}
        arrange={(all) => all.toSorted((one, other) => one.name.localeCompare(other.name))}
        empty="No folder is shared with you."
        columns={{
          Name: ({ name, volume, path, readOnly }) => (
            <span class="named">
              <Icon of={Folder} />
              <a href={link("files", { volume, path })}>
                <Name of={name} />
              </a>
              {readOnly && <Badge tone="calm" text="read-only" />}
            </span>
          ),
        }}
        actions={({ volume, path }) => (
          <a class="button" href={link("snapshots", { volume, path })}>
            Earlier versions
          </a>
        )}
      />
    </Card>
  );
}
