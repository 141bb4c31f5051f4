import Execution
import Model
import TestSupport
import Transport

/// The probability of each failure, in thousandths.
struct Weather {
  var lostAnswers = 0
  var refusals = 0
  var failingActs = 0
  var failingUndos = 0
  var failingChecks = 0
  var killedProcesses = 0
  var reboots = 0
  var lateStarts = 0
  var interruptions = 0
  /// Deaths of the controller.
  var deaths = 0
  var diskFaults = 0
  /// Rollbacks of finished runs.
  var rollbacks = 0

  /// Approval steps that are denied or get no answer.
  var absences = 0
  /// A new leader is elected during a run.
  var elections = 0
  /// The controller's own network fails for a while.
  var outages = 0

  /// Whether all nodes are always reachable.
  var isReachable: Bool { lostAnswers + refusals + reboots + outages == 0 }

  static let calm = Weather()
  static let regret = Weather(rollbacks: 400)
  /// Only acts and checks fail.
  static let failing = Weather(failingActs: 100, failingChecks: 200, elections: 500)
  static let hopeless = Weather(failingUndos: 50, failingChecks: 1000, elections: 800)
  static let rough = Weather(
    lostAnswers: 60, refusals: 40, failingActs: 80, failingUndos: 80, failingChecks: 150, killedProcesses: 25,
    reboots: 15, lateStarts: 300, interruptions: 100, deaths: 500, diskFaults: 120, rollbacks: 400,
    absences: 300, outages: 60)
}

/// Everything outside of belay: the nodes, their cluster, the network and the controller's disk. It logs what really
/// happens, and the judge checks it at once.
final class World: @unchecked Sendable {
  let simulator: Simulator
  let disk = SimulatedDisk()
  let epoch = ContinuousClock.now
  let weather: Weather
  var random: SeededRandom
  var nodes: [NodeName: SimulatedNode] = [:]
  var cluster: SimulatedCluster
  var controller: Controller?
  private(set) lazy var judge = Judge(self)
  var runner: Runner?
  private(set) var log: [String] = []
  /// Sends every command to run twice.
  var sendsTwice = false
  /// Lets a test decide the outcome of a command.
  var interfere: (NodeCommand) -> Fate? = { _ in nil }

  let setting: Setting
  /// The time at which the controller's own network works again.
  private var networkReturns = 0

  init(
    seed: UInt64, weather: Weather, members: [NodeName], spares: [NodeName], setting: Setting = Setting()
  ) {
    self.setting = setting
    simulator = Simulator(seed: seed)
    random = SeededRandom(seed: seed)
    self.weather = weather
    cluster = SimulatedCluster(members)
    for name in members + spares + [.controller] { nodes[name] = SimulatedNode() }
    for name in members { nodes[name]?.isStarted = true }
  }

  /// Breaks all reference cycles, because there are many worlds.
  func end() {
    controller?.die()
    controller = nil
    runner = nil
    simulator.forget()
    disk.forgetOwners()
  }

  var moments: Moments {
    Moments(diskOperations: controller?.diskOperations ?? 0, requests: controller?.requests ?? 0)
  }

  func note(_ text: String) { log.append("\(simulator.now) ms: \(text)") }

  func happens(_ thousandths: Int) -> Bool {
    thousandths > 0 && Int.random(in: 0..<1000, using: &random) < thousandths
  }

  func pick(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

  // MARK: The network

  func deliver(
    _ request: CommandRequest, from controller: Controller,
    _ answer: @escaping (Result<CommandResult, TransportFailure>) -> Void
  ) {
    let node = request.node
    let command = NodeCommand(request)
    func unknown(_ reason: String) { answer(.success(CommandResult(exit: .unknown(reason: reason)))) }
    simulator.after(Int(request.timeout.components.seconds) * 1000) {
      unknown("belay did not wait for its end")
    }
    if case .check(let text) = command { judge.willAsk(text) }
    var answer = answer
    if case .view = command { judge.looked(controller) }
    if case .receipt(let order) = command, order.verb == .run {
      judge.willSend(order, to: node, from: controller)
      let tell = answer
      answer = { [judge] result in
        judge.answered(order, result)
        tell(result)
      }
    }
    let there = pick(1...20)
    let back = pick(1...20)
    guard nodes[node]?.isUp == true, hasNetwork(to: node), !happens(weather.refusals) else {
      return simulator.after(there) {
        answer(.failure(TransportFailure(node: node, kind: .unreachable, message: "no route to \(node)")))
      }
    }
    if sendsTwice, case .receipt(let order) = command, order.verb == .run {
      simulator.after(there + pick(0...400)) { [self] in perform(command.late, on: node) { _ in } }
    }
    let isCut = happens(weather.lostAnswers)
    if isCut {
      simulator.after(pick(0...4000)) { unknown("the connection was lost") }
      if pick(0...2) == 0 { return }
    }
    // A server may still read data from a dead connection.
    let late = isCut && happens(weather.lateStarts) ? pick(0...5000) : 0
    let arriving = late > 0 ? command.late : command
    simulator.after(there + late) { [self] in
      guard nodes[node]?.isUp == true else { return }
      perform(arriving, on: node) { result in
        self.simulator.after(back) { if !isCut, self.hasNetwork(to: node) { answer(.success(result)) } }
      }
    }
  }

  private func hasNetwork(to node: NodeName) -> Bool {
    node == .controller || simulator.now >= networkReturns
  }

  /// The controller loses its own network, so all nodes seem unreachable.
  func loseNetwork(after milliseconds: Int, for length: Int) {
    simulator.after(milliseconds) { [self] in
      note("the controller has no network for \(length) ms")
      networkReturns = simulator.now + length
    }
  }

  func answerQuestion() -> ApprovalAnswer {
    if !happens(weather.absences) { return .approved(by: "a person") }
    return pick(0...1) == 0 ? .denied(by: "a person", why: "no") : .unanswered
  }

  /// Simulates Ctrl-C.
  func interrupt(after milliseconds: Int) {
    simulator.after(milliseconds) { [self] in
      guard let runner, controller?.isDead == false else { return }
      note("Ctrl-C")
      Task(executorPreference: simulator) { await runner.interrupt("stopped by SIGINT") }
    }
  }

  /// Cuts the power of the controller's machine.
  func losePower() {
    note("the power fails")
    disk.losePower(&random)
  }

  // MARK: Reboots

  func reboot(_ name: NodeName, downFor milliseconds: Int) {
    guard let node = nodes[name], node.isUp else { return }
    note("\(name) goes down for \(milliseconds) ms")
    node.isUp = false
    node.boot += 1
    for process in node.processes.values { process.isDead = true }
    judge.nodeDied(with: node.processes.values.map(\.startText))
    node.processes = [:]
    judge.somethingBroke()
    clusterChanged()
    simulator.after(milliseconds) { [self] in
      node.isUp = true
      note("\(name) is back")
      clusterChanged()
    }
  }
}
