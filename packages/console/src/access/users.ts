/** The console's routes that list, set and delete SCRAM credentials. */
import { describeAcls, hasAuthorizer } from '@trimaran/admin/acls'
import { checkNewUserName } from '@trimaran/admin/name-checks'
import {
  deleteUser,
  describeUsers,
  findDisabledMechanisms,
  isScramMechanism,
  scramIterations,
  setCredential,
} from '@trimaran/admin/users'
import { userPrincipal } from '@trimaran/common'
import { mistakeLabel, tableFilter } from '@trimaran/common/table-filter'
import { pluralize, abbreviatedList } from '@trimaran/diagnostics/format'
import { scramMechanisms } from '@trimaran/protocol'
import { findEntityNameMistake } from '@trimaran/protocol/acl-mistakes'
import { equivalentCommand } from '../equivalent-command.ts'
import { flag, integer, oneOf, optional, paginate, paging, text, type Input } from '../input.ts'
import { HttpError } from '../http-error.ts'
import { action, get } from '../route.ts'

const userFields = {
  name: text(),
  /** Optional, because previewing the action does not need the password. */
  password: optional(text({ bytesMax: 1024 })),
  mechanism: optional(oneOf('both', 'SCRAM-SHA-256', 'SCRAM-SHA-512'), 'both'),
  iterations: optional(integer(scramIterations), scramIterations.min),
  /** Rejects the name of an existing user, instead of changing its password. */
  isNew: flag(),
}

const selectMechanisms = ({ mechanism }: Input<typeof userFields>) =>
  mechanism === 'both' ? Object.keys(scramMechanisms).filter(isScramMechanism) : [mechanism]

const setUser = action({
  input: userFields,
  permissions: () => [['alter', 'cluster']],
  async preview(context, input) {
    const { name, mechanism, iterations } = input
    const mechanisms: readonly string[] = selectMechanisms(input)
    const [user] = await describeUsers(context.client, [name])
    if (user === undefined) checkNewUserName(name)
    else if (input.isNew)
      throw new HttpError(409, `The user ${name} already exists. Change its password instead.`)
    const disabled = await findDisabledMechanisms(context.client, selectMechanisms(input))
    const unchanged = user?.credentials.filter(each => !mechanisms.includes(each.mechanism)) ?? []
    const oldPasswordWarning =
      unchanged.length === 0
        ? 'Clients with the old password will fail the next time they authenticate. Console sessions end at once.'
        : `Clients that use ${mechanism} with the old password will fail the next time they authenticate.`
    return {
      sentences: [
        `${name} ${user === undefined ? 'is added with a password for' : 'gets a new password for'} ${abbreviatedList(mechanisms)}.`,
        'The command reads the password from its standard input.',
      ],
      warnings: [
        ...(disabled === null ? [] : [disabled.warning]),
        ...(user === undefined ? [] : [oldPasswordWarning]),
        ...unchanged.map(
          each =>
            `The password for ${each.mechanism} is unchanged, so it stays valid for clients and the console.`,
        ),
      ],
      command: equivalentCommand(context, 'users set', [name], {
        'password-file': '-',
        mechanism: mechanism === 'both' ? undefined : mechanism,
        iterations: iterations === scramIterations.min ? undefined : iterations,
      }),
      isNew: user === undefined,
    }
  },
  async run({ client }, input, { isNew }) {
    const { name, password = '', iterations } = input
    for (const mechanism of selectMechanisms(input))
      await setCredential(client, name, { mechanism, password, iterations })
    return { sentence: isNew ? `Added the user ${name}.` : `Set the password of ${name}.` }
  },
})

const removeUser = action({
  input: { name: text() },
  permissions: () => [['alter', 'cluster']],
  async preview(context, { name }) {
    const { client } = context
    const [user] = await describeUsers(client, [name])
    if (user === undefined) throw new HttpError(404, `There is no user ${name}.`)
    const principal = userPrincipal(name)
    const acls = (await hasAuthorizer(client)) ? await describeAcls(client, [{ principal }]) : []
    return {
      sentences: [
        `${name} will no longer be able to authenticate with SCRAM. Its connections, sessions and delegation tokens end at once.`,
      ],
      warnings: [
        ...(principal === context.principal ? ['You are logged in as this user.'] : []),
        `The user's ${acls.length === 0 ? '' : `${pluralize(acls.length, 'ACL')} and `}quotas are not removed.`,
      ],
      command: equivalentCommand(context, 'users delete', [name]),
      mechanisms: user.credentials.map(each => each.mechanism).filter(isScramMechanism),
    }
  },
  async run({ client }, { name }, { mechanisms }) {
    await deleteUser(client, name, mechanisms)
    return { sentence: `Deleted user ${name}.` }
  },
})

export const userRoutes = {
  users: get({
    input: { search: optional(text({ mayBeEmpty: true }), ''), ...paging },
    permissions: () => [['describe', 'cluster']],
    async handle({ client, denialReason }, { search, ...page }) {
      const users = await describeUsers(client)
      const matches = tableFilter(search)
      const rows = users
        .map(user => ({ ...user, mistake: findEntityNameMistake(user.name) ?? undefined }))
        .filter(({ name, credentials, mistake }) =>
          matches([name, ...credentials.map(each => each.mechanism)], [mistakeLabel(mistake)]),
        )
      return {
        ...paginate(rows, page),
        /** The reason why the user may not make changes, or null. */
        whyNot: await denialReason([['alter', 'cluster']]),
        atMs: Date.now(),
      }
    },
  }),
  'actions/set-user': setUser,
  'actions/delete-user': removeUser,
}
