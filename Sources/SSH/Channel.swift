internal import CSSH
import Glibc
import Model
import Transport

/// The channel of one command or tunnel, and what has arrived on it. It keeps its session alive.
@safe final class Channel {
  private let session: Session
  private let raw: ssh_channel
  /// libssh keeps the address, so it must not move.
  private let callbacks: UnsafeMutablePointer<ssh_channel_callbacks_struct>
  /// How many bytes of each stream are kept.
  var outputLimit = 0

  private(set) var stdout = CapturedOutput()
  private(set) var stderr = CapturedOutput()
  private(set) var exit: CommandExit?
  private(set) var isClosed = false
  /// Whether the server will send no more output.
  private(set) var isAtEnd = false

  init?(session: Session) {
    guard let raw = unsafe ssh_channel_new(session.raw) else { return nil }
    self.session = session
    unsafe self.raw = raw
    unsafe callbacks = .allocate(capacity: 1)
    unsafe callbacks.initialize(to: ssh_channel_callbacks_struct())
    unsafe callbacks.pointee.size = MemoryLayout<ssh_channel_callbacks_struct>.size
    unsafe callbacks.pointee.userdata = Unmanaged.passUnretained(self).toOpaque()
    // libssh calls these on the loop thread, inside `pump` or any other call on the session.
    unsafe callbacks.pointee.channel_data_function = { _, _, data, count, isError, context in
      let bytes = unsafe UnsafeRawBufferPointer(start: data, count: data == nil ? 0 : Int(count))
      unsafe channel(context)?.take(bytes, isError: isError != 0)
      return Int32(clamping: count)
    }
    unsafe callbacks.pointee.channel_exit_status_function = { _, _, status, context in
      unsafe channel(context)?.exit = .status(Int(status))
    }
    unsafe callbacks.pointee.channel_exit_signal_function = { _, _, signal, _, _, _, context in
      guard let signal = unsafe signal else { return }
      unsafe channel(context)?.exit = .signal(printable(String(cString: signal), limit: 32))
    }
    unsafe callbacks.pointee.channel_eof_function = { _, _, context in unsafe channel(context)?.isAtEnd = true
    }
    unsafe callbacks.pointee.channel_close_function = { _, _, context in
      unsafe channel(context)?.isClosed = true
      unsafe channel(context)?.isAtEnd = true
    }
    unsafe ssh_set_channel_callbacks(raw, callbacks)
  }

  /// Freeing an open channel sends its close.
  deinit {
    unsafe ssh_remove_channel_callbacks(raw, callbacks)
    unsafe ssh_channel_free(raw)
    unsafe callbacks.deallocate()
  }

  func open() -> Session.Progress {
    progress(unsafe ssh_channel_open_session(raw))
  }

  /// Opens the channel as a TCP connection from the server to this host.
  func forward(to host: String, port: Int) -> Session.Progress {
    progress(unsafe ssh_channel_open_forward(raw, host, Int32(clamping: port), "127.0.0.1", 65535))
  }

  func takeOutput() -> [UInt8] {
    defer { stdout = CapturedOutput() }
    return stdout.bytes
  }

  func request(_ command: String) -> Session.Progress {
    progress(unsafe ssh_channel_request_exec(raw, command))
  }

  private func progress(_ status: Int32) -> Session.Progress {
    status == SSH_OK ? .done : status == SSH_AGAIN ? .pending : .failed
  }

  /// How many of the bytes the channel took: none while the server's window is full. Nil on failure.
  func write(_ bytes: ArraySlice<UInt8>) -> Int? {
    let count = unsafe bytes.withUnsafeBytes { buffer in
      unsafe ssh_channel_write(raw, buffer.baseAddress, UInt32(buffer.count))
    }
    return count < 0 ? nil : Int(count)
  }

  func finishInput() {
    unsafe ssh_channel_send_eof(raw)
  }

  private func take(_ bytes: UnsafeRawBufferPointer, isError: Bool) {
    if isError {
      unsafe stderr.append(bytes, limit: outputLimit)
    } else {
      unsafe stdout.append(bytes, limit: outputLimit)
    }
  }
}

private func channel(_ context: UnsafeMutableRawPointer?) -> Channel? {
  guard let context = unsafe context else { return nil }
  return unsafe Unmanaged<Channel>.fromOpaque(context).takeUnretainedValue()
}
