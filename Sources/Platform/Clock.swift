internal import Glibc

/// Time for deadlines and durations. It only goes forward, and it stops while the machine sleeps.
package enum MonotonicClock {
  /// Nanoseconds since some moment before this process started.
  package static var now: UInt64 {
    var time = timespec()
    unsafe clock_gettime(CLOCK_MONOTONIC, &time)
    return UInt64(clamping: time.tv_sec) &* 1_000_000_000 &+ UInt64(clamping: time.tv_nsec)
  }
}

/// A moment of wall-clock time in UTC, to the millisecond.
package struct Timestamp: Hashable, Comparable, Sendable, CustomStringConvertible {
  package let millisecondsSince1970: Int64

  package init(millisecondsSince1970: Int64) { self.millisecondsSince1970 = millisecondsSince1970 }

  package static var now: Timestamp {
    var time = timespec()
    unsafe clock_gettime(CLOCK_REALTIME, &time)
    return Timestamp(millisecondsSince1970: Int64(time.tv_sec) * 1000 + Int64(time.tv_nsec) / 1_000_000)
  }

  package static func < (a: Self, b: Self) -> Bool { a.millisecondsSince1970 < b.millisecondsSince1970 }

  /// ISO 8601, such as `2026-03-01T04:05:06.789Z`.
  package var description: String {
    var text: [UInt8] = []
    write(into: &text)
    return String(decoding: text, as: UTF8.self)
  }

  /// Clamps to the years 0000 to 9999, because the year has four digits.
  package func write(into out: inout [UInt8]) {
    let clamped = min(max(millisecondsSince1970, -62_167_219_200_000), 253_402_300_799_999)
    let millisecond = (clamped % 1000 + 1000) % 1000
    let time = unsafe calendar(time_t((clamped - millisecond) / 1000))
    let start = out.count
    out.append(contentsOf: Self.zero)
    func write(_ number: Int32, endingAt end: Int) {
      var (rest, place) = (number, start + end)
      while rest > 0 {
        out[place] += UInt8(rest % 10)
        (rest, place) = (rest / 10, place - 1)
      }
    }
    write(unsafe time.tm_year + 1900, endingAt: 3)
    write(unsafe time.tm_mon + 1, endingAt: 6)
    write(unsafe time.tm_mday, endingAt: 9)
    write(unsafe time.tm_hour, endingAt: 12)
    write(unsafe time.tm_min, endingAt: 15)
    write(unsafe time.tm_sec, endingAt: 18)
    write(Int32(millisecond), endingAt: 22)
  }

  private static let zero = Array("0000-00-00T00:00:00.000Z".utf8)

  /// Reads exactly the form that `description` writes; nil for anything else, such as the 30th of February.
  package init?(_ text: String) {
    let digits = text.utf8.filter { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    guard text.utf8.count == 24, digits.count == 17 else { return nil }
    func number(_ range: Range<Int>) -> Int32 {
      digits[range].reduce(0) { $0 * 10 + Int32($1 - UInt8(ascii: "0")) }
    }
    var time = unsafe tm()
    unsafe (time.tm_year, time.tm_mon, time.tm_mday) = (
      number(0..<4) - 1900, number(4..<6) - 1, number(6..<8)
    )
    unsafe (time.tm_hour, time.tm_min, time.tm_sec) = (number(8..<10), number(10..<12), number(12..<14))
    self.init(millisecondsSince1970: Int64(unsafe timegm(&time)) * 1000 + Int64(number(14..<17)))
    guard description == text else { return nil }
  }
}

extension Timestamp {
  package static func + (time: Self, duration: Duration) -> Self {
    Self(millisecondsSince1970: time.millisecondsSince1970 + Int64(duration / .milliseconds(1)))
  }

  /// For example `2026-03-01 04:05 UTC`.
  package var minute: String { "\(description.prefix(10)) \(description.dropFirst(11).prefix(5)) UTC" }

  /// A time as an operator types it: `2026-03-01 02:00`, or `02:00` for the next time that the clock shows this. It is the
  /// local time of this machine, unless `UTC` or `Z` follows.
  package init?(typed text: String, now: Timestamp) {
    guard let match = text.wholeMatch(of: /(?:([0-9-]{10})[ T])?([0-9]{2}:[0-9]{2})( ?UTC|Z)?/) else {
      return nil
    }
    let days = match.1.map { [$0] } ?? (-1...2).map { (now + .seconds($0 * 86_400)).description.prefix(10) }
    let times = days.compactMap { Timestamp("\($0)T\(match.2):00.000Z") }.map {
      match.3 == nil ? $0.takenAsLocal : $0
    }
    guard let time = times.first(where: { match.1 != nil || $0 > now }) else { return nil }
    self = time
  }

  /// The moment at which the local clock shows this date and time.
  private var takenAsLocal: Timestamp {
    var parts = unsafe calendar(time_t(millisecondsSince1970 / 1000))
    unsafe parts.tm_isdst = -1
    return Timestamp(millisecondsSince1970: Int64(unsafe mktime(&parts)) * 1000)
  }
}

/// The date and time in UTC.
private func calendar(_ secondsSince1970: time_t) -> tm {
  var seconds = secondsSince1970
  var parts = unsafe tm()
  unsafe gmtime_r(&seconds, &parts)
  return unsafe parts
}
