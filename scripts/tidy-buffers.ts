/** Forbids detaching or transferring a buffer anywhere but in the module that checks ownership. */
import { type ESTree, parseSync, Visitor } from 'rolldown/utils'
import type { TidyFile } from './tidy-prose.ts'

const ownershipModule = 'packages/common/src/bytes/owned-bytes.ts'

const nameOf = (node: ESTree.Node): unknown =>
  node.type === 'Identifier' ? node.name : node.type === 'Literal' ? node.value : null

const calleeOf = ({ callee }: ESTree.CallExpression): unknown =>
  nameOf(callee.type === 'MemberExpression' ? callee.property : callee)

const isCheckedList = (node: ESTree.Node): boolean =>
  (node.type === 'ArrayExpression' && node.elements.length === 0) ||
  (node.type === 'CallExpression' && calleeOf(node) === 'transferList')

/** Returns true if the call can detach a buffer without a check. */
function detaches(node: ESTree.CallExpression): boolean {
  const [, second] = node.arguments
  switch (calleeOf(node)) {
    // Unrelated methods named `transfer` take more arguments than that of ArrayBuffer.
    case 'transfer':
    case 'transferToFixedLength':
      return node.callee.type === 'MemberExpression' && second === undefined
    case 'postMessage':
      return second !== undefined && !isCheckedList(second)
    case 'structuredClone':
      return second !== undefined
    default:
      return false
  }
}

export function checkBufferOwnership({ path, text }: TidyFile): string[] {
  if (!/^packages\/[^/]+\/src\/.*\.tsx?$/.test(path) || path === ownershipModule) return []
  if (!/transfer|postMessage|structuredClone/.test(text)) return []
  const problems: string[] = []
  const report = ({ start }: ESTree.Node): void => {
    const line = text.slice(0, start).split('\n').length
    problems.push(
      `${path}:${line}: detaches a buffer that may be shared; use freeBuffer or transferList from ${ownershipModule}`,
    )
  }
  new Visitor({
    CallExpression(node) {
      if (detaches(node)) report(node)
    },
    Property(node) {
      if (nameOf(node.key) === 'transferList' && !isCheckedList(node.value)) report(node)
    },
  }).visit(parseSync(path, text).program)
  return problems
}
