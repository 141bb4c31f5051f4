/// A table whose columns are aligned with spaces, as `df`, `free`, `ss` and `lsblk` print them.
/// A column ends where all lines have a blank.
struct AlignedTable: TableLayout {
  private struct Column {
    /// Character positions. The last column continues to the end of the line.
    var range: Range<Int>
    var heading: String
    var isEmptyBelow: Bool
    /// Whether only a single space separates its heading from the previous one.
    var isNear: Bool
  }

  private let columns: [Column]

  /// Wider than any terminal.
  private static let widthLimit = 2_000

  /// Nil if the lines have no blanks at the same positions.
  init?(header: ArraySlice<UInt8>, rows: [ArraySlice<UInt8>]) {
    let lines = [header] + rows
    guard !rows.isEmpty, !lines.contains(where: { $0.contains(0x09) }) else { return nil }
    var taken = [Bool](repeating: false, count: Self.widthLimit)
    for line in lines {
      for (column, byte) in characters(line).prefix(Self.widthLimit) where !isBlankByte(byte) {
        taken[column] = true
      }
    }
    let written = characters(header).map { !isBlankByte($0.byte) }
    columns = Self.joined(
      taken.split(separator: false).map(\.indices).map { range in
        let start = range.first { $0 < written.count && written[$0] } ?? 0
        return Column(
          range: range, heading: Self.cell(header, range),
          isEmptyBelow: rows.allSatisfy { Self.cell($0, range).isEmpty },
          isNear: start >= 2 && !written[start - 1] && written[start - 2])
      })
    guard columns.count > 1, Set(columns.map(\.heading)).count == columns.count else { return nil }
  }

  func cells(of line: ArraySlice<UInt8>) -> [String] {
    columns.enumerated().map { index, column in
      let end = index + 1 < columns.count ? column.range.upperBound : Int.max
      return Self.cell(line, column.range.lowerBound..<end)
    }
  }

  /// Joins headings of two words such as `Mounted on`: one of the words has no cells below it. Columns without a
  /// heading join the column before them, if there is one.
  private static func joined(_ parts: [Column]) -> [Column] {
    var columns = Array(parts.prefix(1))
    for part in parts.dropFirst() {
      let last = columns[columns.count - 1]
      let isOneHeading = part.isNear && (part.isEmptyBelow || last.isEmptyBelow) && !last.heading.isEmpty
      guard isOneHeading || part.heading.isEmpty else {
        columns.append(part)
        continue
      }
      let heading = part.heading.isEmpty ? last.heading : "\(last.heading) \(part.heading)"
      columns[columns.count - 1] = Column(
        range: last.range.lowerBound..<part.range.upperBound, heading: heading,
        isEmptyBelow: last.isEmptyBelow && part.isEmptyBelow, isNear: last.isNear)
    }
    return columns
  }

  private static func cell(_ line: ArraySlice<UInt8>, _ range: Range<Int>) -> String {
    text(trim(line[offset(range.lowerBound, line)..<offset(range.upperBound, line)]))
  }

  /// The byte index of a character.
  private static func offset(_ column: Int, _ line: ArraySlice<UInt8>) -> Int {
    guard column < line.count else { return line.endIndex }
    var left = column
    for index in line.indices where line[index] & 0xC0 != 0x80 {
      if left == 0 { return index }
      left -= 1
    }
    return line.endIndex
  }
}

/// The position and the first byte of each character.
private func characters(_ line: ArraySlice<UInt8>) -> [(column: Int, byte: UInt8)] {
  line.filter { $0 & 0xC0 != 0x80 }.enumerated().map { ($0.offset, $0.element) }
}
