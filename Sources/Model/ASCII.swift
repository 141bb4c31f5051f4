func isLowercase(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "a") < 26 }

func isAlphanumeric(_ byte: UInt8, or others: String) -> Bool {
  byte.isLetter || byte.isDigit || others.utf8.contains(byte)
}

/// A number of one to nine digits, without a sign. Multiplying it by a unit cannot overflow.
func shortNumber(_ text: Substring) -> Int? {
  text.utf8.count <= 9 && text.utf8.allSatisfy(\.isDigit) ? Int(text) : nil
}
