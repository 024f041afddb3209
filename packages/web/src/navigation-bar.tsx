/** The navigation bar at the top of every screen. */
import type { Session } from '@trimaran/console/sessions'
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { useApi } from './api.ts'
import { FindButton } from './quick-search.tsx'
import { formatTimeZone } from './format.ts'
import { Dialog, Menu, StatusIcon, Tag, UserText } from './kit/index.ts'
import { href, currentLocation } from './location.ts'
import { Login } from './login.tsx'
import { sections } from './screens.ts'
import { loginNotice, logOut, logoutFailure, connectionLoss } from './session.ts'
import { currentHealthVerdict } from './verdict.ts'

const LogoutFailure = ({ reason }: { readonly reason: string }): VNode => (
  <Dialog title="You are still logged in" onClose={() => (logoutFailure.value = null)}>
    <div class="body stack">
      <p role="alert">
        The console did not confirm the logout, so your session may still be valid.{' '}
        <UserText>{reason}</UserText>
      </p>
      <p>
        <button onClick={() => void logOut()}>Try again</button>
      </p>
    </div>
  </Dialog>
)

export const Brand = ({ isLab = false }): VNode => (
  <a class="brand" href="#/">
    <svg width="22" height="22" viewBox="0 0 22 22" aria-hidden="true">
      <path d="M11 0q3.4 6 2 22H9Q7.6 6 11 0M2.5 7q2.4 4 1.2 13H1.3Q.1 11 2.5 7m17 0q2.4 4 1.2 13h-2.4q-1.2-9 1.2-13M2 13h18v1.6H2z" />
    </svg>
    Trimaran
    {isLab && <Tag tone="warn">lab</Tag>}
  </a>
)

function Sections(): VNode {
  const [section = ''] = currentLocation.value.path
  return (
    <nav aria-label="Main">
      {sections.map(([path, label]) => (
        <a href={href([path])} aria-current={path === section ? 'page' : undefined}>
          {label}
        </a>
      ))}
    </nav>
  )
}

const verdictEveryMs = 5000

function ClusterState(): VNode {
  const { data, error, outdatedSinceMs } = useApi(
    'verdict',
    currentLocation.value.path.length === 0 ? null : {},
    {
      pollIntervalMs: verdictEveryMs,
    },
  )
  useEffect(() => {
    if (outdatedSinceMs !== undefined) currentHealthVerdict.value = undefined
    else if (data !== undefined) currentHealthVerdict.value = data
  }, [data, outdatedSinceMs])
  const verdict = currentHealthVerdict.value
  // Do not keep showing a stale healthy status once the server stops responding.
  const isUnknown = connectionLoss.value !== null || error !== undefined || verdict === undefined
  const tone = isUnknown ? 'plain' : verdict.severity
  return (
    <a class={`state ${tone}`} href="#/" title={isUnknown ? error?.message : verdict.sentence}>
      <StatusIcon tone={tone} />
      {isUnknown ? 'State unknown' : verdict.label}
    </a>
  )
}

function formatUserName({ principal, isLoggedIn, lab }: Session): string {
  if (!isLoggedIn) return 'guest'
  if (lab) return 'temporary cluster'
  return principal === 'User:ANONYMOUS' ? 'operator' : (principal ?? '').replace(/^User:/, '')
}

function accessText({ isLoggedIn, isReadOnly, ceiling, principal }: Session): string {
  if (isLoggedIn) return isReadOnly ? 'This console is read-only.' : `Logged in as ${principal}.`
  if (ceiling === null) return 'Guests have full access (console.anonymous.write).'
  // `ceiling` lists the operations that a guest may perform. A single one means only DESCRIBE.
  return ceiling.length === 1
    ? 'Guests can see names and metrics, but not records.'
    : 'Guests have read-only access.'
}

function UserMenu({ session }: { readonly session: Session }): VNode {
  const [isLoginOpen, setLoginOpen] = useState(false)
  const close = (): void => {
    setLoginOpen(false)
    loginNotice.value = null
  }
  const via = session.nodeId === null ? '' : ` · via node ${session.nodeId}`
  const label = (
    <span>
      <UserText>{formatUserName(session)}</UserText>
      <span class="wide-only">
        {via} · {formatTimeZone()}
      </span>
    </span>
  )
  return (
    <>
      <Menu class="plain who" label={label}>
        <p class="note">
          <UserText>{accessText(session)}</UserText>
          <br />
          Trimaran {session.version}
          {via}. Times are in {formatTimeZone()}.
        </p>
        {session.isLoggedIn ? (
          <button onClick={() => void logOut()}>Log out</button>
        ) : (
          <button onClick={() => setLoginOpen(true)}>Log in…</button>
        )}
      </Menu>
      {logoutFailure.value !== null && <LogoutFailure reason={logoutFailure.value} />}
      {!session.isLoggedIn && (isLoginOpen || loginNotice.value !== null) && (
        <Dialog title="Log in" onClose={close}>
          <div class="body stack">
            <Login session={session} onDone={close} />
          </div>
          <div class="foot row">
            <button class="end" onClick={close}>
              Continue as guest
            </button>
          </div>
        </Dialog>
      )}
    </>
  )
}

export const NavigationBar = ({ session }: { readonly session: Session }): VNode => (
  <header class="top">
    <Brand isLab={session.lab} />
    <Sections />
    <FindButton />
    <ClusterState />
    <UserMenu session={session} />
  </header>
)
