/**
 * Converts the rendered page into an SVG of boxes and text, so that the README's screenshot is not
 * a binary file.
 */

/**
 * This runs in the browser, so it uses nothing from outside itself. Colours are written as the
 * page's variables.
 */
export function drawPage(): string {
  const root = document.documentElement
  const probe = document.body.appendChild(document.createElement('i'))
  const names =
    'page card sunk line rule ink soft sea sea-mid sea-pale bad bad-pale warn warn-mid warn-pale'
  const readPalette = (scheme: string): [string, string][] =>
    names.split(' ').map(name => {
      Object.assign(probe.style, { colorScheme: scheme, color: `var(--${name})` })
      return [name, getComputedStyle(probe).color]
    })
  const [light, dark] = [readPalette('light'), readPalette('dark')]
  probe.remove()
  const findColourName = (colour: string): string | undefined =>
    light.find(each => each[1] === colour)?.[0]
  const paints = (fill: string, stroke = ''): string =>
    `class="f-${findColourName(fill) ?? 'none'}${findColourName(stroke) ? ` s-${findColourName(stroke)}` : ''}"`
  const round = (value: number): number => Math.round(value * 10) / 10
  const parts: string[] = []

  function drawBox(element: Element, style: CSSStyleDeclaration): void {
    const { x, y, width, height, right, bottom } = element.getBoundingClientRect()
    const hasBorder = (side: string): boolean =>
      style.getPropertyValue(`border-${side}-width`) !== '0px' &&
      findColourName(style.getPropertyValue(`border-${side}-color`)) !== undefined
    const line = (colour: string, path: string, more = ''): number =>
      parts.push(`<path ${paints('', colour)} d="${path}"${more}/>`)
    const isFramed = hasBorder('left')
    if (style.clipPath.startsWith('polygon')) {
      parts.push(
        `<path ${paints(style.backgroundColor)} d="M${round(x)} ${round(bottom)}h${width}l${-width / 2} ${-height}z"/>`,
      )
    } else if (isFramed || findColourName(style.backgroundColor)) {
      const radius = Math.min(height / 2, Number.parseFloat(style.borderTopLeftRadius))
      const dashes = style.borderLeftStyle === 'dashed' ? ' stroke-dasharray="3 3"' : ''
      parts.push(
        `<rect ${paints(style.backgroundColor, isFramed ? style.borderLeftColor : '')} x="${round(x)}" y="${round(y)}" width="${round(width)}" height="${round(height)}" rx="${radius}"${dashes}/>`,
      )
    }
    if (!isFramed && hasBorder('top'))
      line(style.borderTopColor, `M${round(x)} ${round(y)}H${round(right)}`)
    if (!isFramed && hasBorder('bottom'))
      line(
        style.borderBottomColor,
        `M${round(x)} ${round(bottom - 1)}H${round(right)}`,
        ` stroke-width="${Number.parseFloat(style.borderBottomWidth)}"`,
      )
    const rail = getComputedStyle(element, '::after')
    if (element.matches('.rail') && rail.content !== 'none')
      line(
        rail.borderTopColor,
        `M${round(right)} ${round(y + height / 2)}h-${round(Number.parseFloat(rail.width))}`,
        rail.borderTopStyle === 'dotted' ? ' stroke-dasharray="2 2"' : '',
      )
  }

  /** Sets each line's length, so that the layout is the same without the font. */
  function drawText(node: Text, style: CSSStyleDeclaration): void {
    const range = document.createRange()
    const lines = new Map<number, { text: string; left: number; right: number }>()
    for (const { index, 0: character } of node.data.matchAll(/./gsu)) {
      range.setStart(node, index)
      range.setEnd(node, index + character.length)
      const { left, right, top, height } = range.getBoundingClientRect()
      const baseline = round(top + height * 0.79)
      const line = lines.get(baseline)
      if (character.trim() !== '')
        lines.set(baseline, {
          text: (line?.text ?? '') + character,
          left: line?.left ?? left,
          right,
        })
      else if (line !== undefined) line.text += ' '
    }
    const family = style.fontFamily.includes('monospace')
      ? ' font-family="JetBrains Mono,Menlo,Consolas,monospace"'
      : ''
    const weight = style.fontWeight === '400' ? '' : ` font-weight="${style.fontWeight}"`
    for (const [baseline, { text, left, right }] of lines) {
      const escaped = text.trim().replaceAll('&', '&amp;').replaceAll('<', '&lt;')
      parts.push(
        `<text ${paints(style.color)} x="${round(left)}" y="${baseline}" textLength="${round(right - left)}" font-size="${Number.parseFloat(style.fontSize)}"${weight}${family}>${escaped}</text>`,
      )
    }
  }

  function drawFigure(figure: SVGSVGElement): void {
    const { a, d, e, f } = figure.getScreenCTM() as DOMMatrix
    parts.push(
      `<g transform="matrix(${a.toFixed(3)} 0 0 ${d.toFixed(3)} ${round(e)} ${round(f)})">`,
    )
    for (const shape of figure.querySelectorAll('path, rect')) {
      const { fill, stroke, strokeWidth } = getComputedStyle(shape)
      const shapeAttributes = [...shape.attributes]
        .filter(({ name }) => name !== 'class')
        .map(({ name, value }) => `${name}="${value}"`)
      const width = strokeWidth === '1px' ? '' : ` stroke-width="${Number.parseFloat(strokeWidth)}"`
      parts.push(`<${shape.tagName} ${paints(fill, stroke)} ${shapeAttributes.join(' ')}${width}/>`)
    }
    parts.push('</g>')
  }

  function draw(element: Element): void {
    const style = getComputedStyle(element)
    if (style.display === 'none' || element.matches('.unseen, noscript')) return
    if (element instanceof SVGSVGElement) return drawFigure(element)
    drawBox(element, style)
    for (const child of element.childNodes) {
      if (child instanceof Text) drawText(child, style)
      else if (child instanceof Element) draw(child)
    }
  }

  draw(document.body)
  const rules = (palette: [string, string][]): string =>
    palette
      .map(([name, colour]) => `.f-${name}{fill:${colour}}.s-${name}{stroke:${colour}}`)
      .join('\n')
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${root.scrollWidth} ${root.scrollHeight}" font-family="Inter,system-ui,Helvetica,Arial,sans-serif">`,
    `<title>The console: ${document.querySelector('h1')?.textContent}</title>`,
    `<style>.f-none{fill:none}\n${rules(light)}\n@media (prefers-color-scheme:dark){\n${rules(dark)}\n}</style>`,
    ...parts,
    '</svg>\n',
  ].join('\n')
}
