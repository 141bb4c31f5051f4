/// `queue:` of an inventory: when and where workers start the runs of a cluster.
package struct QueueSettings: Hashable, Sendable {
  /// Nil means at any time.
  package var windows: [MaintenanceWindow]?
  package var site: String?
  /// How many runs of the site may go on at once; nil means any number.
  package var runsPerSite: Int?

  package init() {}
}

/// Some hours on some days of the week, such as `Mon-Fri 22:00-02:00 Europe/Berlin`.
package struct MaintenanceWindow: Hashable, Sendable {
  /// The days on which the window opens. Monday is 1.
  package let days: [Int]
  /// Minutes since the midnight before it opens.
  package let minutes: Range<Int>
  package let zone: String

  package init?(_ text: String) {
    var words = text.split(separator: " ")
    guard let zone = words.popLast(), Self.isZone(zone), let hours = words.popLast(), words.count <= 1,
      let days = Self.days(words.first ?? "Mon-Sun")
    else { return nil }
    let ends = hours.split(separator: "-", omittingEmptySubsequences: false).map(Self.minute)
    guard ends.count == 2, let from = ends[0], let to = ends[1], from != to, from < Self.day else {
      return nil
    }
    self.days = days
    self.zone = String(zone)
    minutes = from..<(to > from ? to : to + Self.day)
  }

  private static let day = 24 * 60

  /// Offsets are refused: programs disagree on whether `UTC+2` is east or west.
  private static func isZone(_ text: Substring) -> Bool {
    text == "UTC" || text.wholeMatch(of: /[A-Za-z]+(\/[A-Za-z_-]+)+/) != nil
  }

  private static func minute(_ text: Substring) -> Int? {
    guard let match = text.wholeMatch(of: /([0-9]{2}):([0-5][0-9])/), let hour = Int(match.1),
      let minute = Int(match.2), hour * 60 + minute <= day
    else { return nil }
    return hour * 60 + minute
  }

  private static func days(_ text: Substring) -> [Int]? {
    let names = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
    var days: Set<Int> = []
    for range in text.split(separator: ",", omittingEmptySubsequences: false) {
      let ends = range.split(separator: "-", omittingEmptySubsequences: false).map {
        names.firstIndex(of: $0.lowercased())
      }
      guard ends.count <= 2, case let first?? = ends.first, case let last?? = ends.last else { return nil }
      days.formUnion((first...(last < first ? last + 7 : last)).map { $0 % 7 + 1 })
    }
    return days.sorted()
  }
}
