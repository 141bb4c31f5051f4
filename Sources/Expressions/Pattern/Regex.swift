internal import COnig
import Model

/// Why a regular expression does not compile, or gives up.
package struct PatternError: Error {
  package var message: String
}

/// A regular expression for Oniguruma, the engine that jq uses. The time for each match is limited.
@safe final class RegularExpression {
  struct Options: OptionSet, Hashable {
    let rawValue: UInt32
    static let ignoreCase = Options(rawValue: UInt32(ONIG_OPTION_IGNORECASE))
    static let extended = Options(rawValue: ignoreCase.rawValue << 1)
    static let multiLine = Options(rawValue: ignoreCase.rawValue << 2)
    static let singleLine = Options(rawValue: ignoreCase.rawValue << 3)
    static let findLongest = Options(rawValue: ignoreCase.rawValue << 4)
    static let findNotEmpty = Options(rawValue: ignoreCase.rawValue << 5)
  }

  /// Byte ranges: the whole match, then each group. A group is nil if it did not match.
  typealias Groups = [Range<Int>?]

  private let regex: OnigRegex
  /// The names of the groups, starting with the first group at index 0.
  let groupNames: [String?]

  private static let patternLimit = 10_000
  /// Oniguruma writes out repetitions such as `{1,9999}`. Many of them, one inside the other, take seconds to compile.
  private static let repetitionLimit = 30
  private static let stackEntries: UInt32 = 200_000
  private static let parseDepth: UInt32 = 200

  private static let libraryStatus: Int32 = {
    onig_set_parse_depth_limit(parseDepth)
    return belay_onig_initialize()
  }()

  init(_ pattern: String, _ options: Options = []) throws(PatternError) {
    guard pattern.utf8.count <= Self.patternLimit else {
      throw PatternError(message: "a pattern may have at most \(Self.patternLimit) bytes")
    }
    let repetitions = zip(pattern.utf8, pattern.utf8.dropFirst()).count { first, second in
      first == UInt8(ascii: "{") && second.isDigit
    }
    guard repetitions <= Self.repetitionLimit else {
      throw PatternError(
        message: "a pattern may have at most \(Self.repetitionLimit) repetitions such as {2,5}")
    }
    guard Self.libraryStatus == ONIG_NORMAL else {
      throw PatternError(message: "Oniguruma does not start")
    }
    var compiled: OnigRegex?
    var error = unsafe OnigErrorInfo()
    let bytes = Array(pattern.utf8)
    let status = unsafe bytes.withUnsafeBufferPointer { bytes -> Int32 in
      guard let start = bytes.baseAddress else {
        // An empty array has no address, but the empty pattern is valid.
        var nothing: OnigUChar = 0
        return unsafe belay_onig_new(&compiled, &nothing, &nothing, options.rawValue, &error)
      }
      return unsafe belay_onig_new(&compiled, start, start + bytes.count, options.rawValue, &error)
    }
    guard status == ONIG_NORMAL, let compiled = unsafe compiled else {
      throw unsafe PatternError(message: Self.text(of: status, &error))
    }
    unsafe regex = compiled
    unsafe groupNames = Self.names(of: compiled)
  }

  deinit { unsafe onig_free(regex) }

  /// The bytes of a string. Oniguruma takes UTF-8 on trust: it reads past the end of a text that ends inside a character.
  struct Subject {
    let bytes: [UInt8]
    init(_ text: String) { bytes = Array(text.utf8) }
  }

  /// The first match at or after the byte offset `start`. Offsets are bytes of `subject`.
  func firstMatch(in subject: Subject, from start: Int, retries: Int) throws(PatternError) -> Groups? {
    let text = subject.bytes
    guard let region = unsafe onig_region_new(), let parameters = unsafe onig_new_match_param() else {
      throw PatternError(message: "out of memory")
    }
    defer {
      unsafe onig_region_free(region, 1)
      unsafe onig_free_match_param(parameters)
    }
    unsafe onig_set_retry_limit_in_match_of_match_param(parameters, UInt(retries))
    unsafe onig_set_retry_limit_in_search_of_match_param(parameters, UInt(retries))
    unsafe onig_set_match_stack_limit_size_of_match_param(parameters, Self.stackEntries)
    // One more byte, because an empty array has no address.
    let padded = text.isEmpty ? [0] : text
    let status = unsafe padded.withUnsafeBufferPointer { bytes -> Int32 in
      guard let base = bytes.baseAddress else { return ONIG_MISMATCH }
      let end = unsafe base + text.count
      return unsafe onig_search_with_param(
        regex, base, end, base + start, end, region, ONIG_OPTION_NONE, parameters)
    }
    if status == ONIG_MISMATCH { return nil }
    guard status >= 0 else { throw unsafe PatternError(message: Self.text(of: status, nil)) }
    return (0..<Int(unsafe region.pointee.num_regs)).map { group in
      let (lower, upper) = unsafe (Int(region.pointee.beg[group]), Int(region.pointee.end[group]))
      return 0 <= lower && lower <= upper && upper <= text.count ? lower..<upper : nil
    }
  }

  private static func text(of status: Int32, _ error: UnsafeMutablePointer<OnigErrorInfo>?) -> String {
    var buffer = [UInt8](repeating: 0, count: Int(ONIG_MAX_ERROR_MESSAGE_LEN) + 1)
    let length = unsafe belay_onig_error_text(&buffer, status, error)
    return String(decoding: buffer.prefix(max(0, Int(length))), as: UTF8.self)
  }

  private static func names(of regex: OnigRegex) -> [String?] {
    var names = [String?](repeating: nil, count: Int(unsafe onig_number_of_captures(regex)))
    _ = unsafe withUnsafeMutablePointer(to: &names) { names in
      unsafe onig_foreach_name(
        regex,
        { name, end, count, groups, _, context in
          guard let name = unsafe name, let end = unsafe end else { return 0 }
          let text = unsafe String(
            decoding: UnsafeBufferPointer(start: name, count: end - name), as: UTF8.self)
          for group in unsafe Array(UnsafeBufferPointer(start: groups, count: Int(count))) {
            unsafe context?.assumingMemoryBound(to: [String?].self).pointee[Int(group) - 1] = text
          }
          return 0
        }, names)
    }
    return names
  }
}
