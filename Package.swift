// swift-tools-version: 6.2
import PackageDescription

let strict: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("MemberImportVisibility"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
  .strictMemorySafety(),
  .treatAllWarnings(as: .error),
]

/// `texts`: files that are compiled in.
func module(
  _ name: String, _ dependencies: [Target.Dependency] = [], texts: [String] = [],
  settings: [SwiftSetting] = strict
) -> Target {
  .target(
    name: name, dependencies: dependencies, resources: texts.map { .embedInCode($0) }, swiftSettings: settings
  )
}

/// The evaluator hands closures down its recursion, and this pass specializes each level for each of them: the
/// release build would not end.
let withoutClosureSpecialization = SwiftSetting.unsafeFlags([
  "-Xllvm", "-sil-disable-pass=closure-specialize",
])

/// The tests run the debug build, and spend most of its time in values and queries.
let optimized = SwiftSetting.unsafeFlags(["-O"], .when(configuration: .debug))

func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
  .testTarget(
    name: name,
    dependencies: dependencies + ["TestSupport"],
    exclude: exclude,
    swiftSettings: strict,
    linkerSettings: [.linkedLibrary("m")]
  )
}

func library(_ name: String, _ pkgConfig: String, apt: String) -> Target {
  .systemLibrary(name: name, pkgConfig: pkgConfig, providers: [.apt([apt])])
}

// Data flows one way: arguments ▸ Loading ▸ Planning ▸ Execution ▸ Journal ▸ Report.
// Planning cannot import Transport, Journal or Platform, so a dry run cannot change anything.
let package = Package(
  name: "belay",
  products: [.executable(name: "belay", targets: ["belay"])],
  targets: [
    library("CSSH", "libssh", apt: "libssh-dev"),
    library("CYAML", "yaml-0.1", apt: "libyaml-dev"),
    library("CCrypto", "libcrypto", apt: "libssl-dev"),
    library("COnig", "oniguruma", apt: "libonig-dev"),

    // Without `pkgConfig`, which would link them: belay opens these two when it needs them.
    .systemLibrary(name: "CPQ", providers: [.apt(["libpq-dev"])]),
    .systemLibrary(name: "CHTTP", providers: [.apt(["libmicrohttpd-dev"])]),
    .systemLibrary(name: "CLinux"),
    module("Model", settings: strict + [optimized]),
    module("Platform", ["Model", "CLinux"]),
    module("Hashing", ["CCrypto"]),
    module("Transport", ["Model"]),
    module("Expressions", ["Model", "COnig"], settings: strict + [optimized, withoutClosureSpecialization]),
    module("YAML", ["Model", "CYAML"]),
    module(
      "Loading", ["Model", "Expressions", "YAML", "Acts", "Lint", "Platform"],
      texts: ["Pages/errors.md", "Pages/lint.md"]),
    module("Editing", ["Model", "YAML"]),
    module(
      "NodeScripts", ["Model"],
      texts: [
        "checkup", "file", "limit", "lock", "measured", "move", "path", "port", "receipt", "record",
        "service", "state", "unused", "user", "wipe",
      ].map { "\($0).sh" }),
    module("Acts", ["Model", "Expressions", "Hashing", "YAML", "Editing", "NodeScripts"]),
    module("Lint", ["Model", "Expressions", "YAML", "Acts"]),
    module("Planning", ["Model", "Expressions", "Hashing", "Acts"]),
    module("Journal", ["Model", "Hashing", "Platform"]),
    module("Postgres", ["Model", "Hashing", "Platform", "Journal", "CPQ"]),
    module(
      "Execution",
      [
        "Model", "Expressions", "Planning", "Hashing", "Journal", "Transport", "Platform", "Acts",
        "NodeScripts",
      ]),
    module("SSH", ["Model", "Transport", "Platform", "NodeScripts", "CSSH", "CCrypto"]),
    module("Signing", ["Model", "Hashing", "Platform"]),
    module("HTTP", ["CHTTP"]),
    module("Lab", ["Model", "Platform"], texts: ["Loopback/systemctl.sh", "Machines/machine.sh"]),
    module(
      "Report", ["Model", "Acts", "Platform", "Hashing", "Planning", "Execution"],
      texts: ["HTML/plan.css", "HTML/run.css", "HTML/team.css"]),
    module(
      "CLI",
      [
        "Model", "Platform", "Hashing", "Transport", "Expressions", "Loading", "Planning", "Journal",
        "Execution", "SSH", "Signing", "Lab", "Report", "Postgres", "HTTP", "Acts",
      ], texts: ["Journal/chain.sh", "Journal/verify.md", "post.sh"]
    ),
    .executableTarget(
      name: "belay", dependencies: ["CLI", "Model", "Platform"], swiftSettings: strict,
      linkerSettings: [.linkedLibrary("m")]),

    .executableTarget(
      name: "journal-speed", dependencies: ["Model", "Hashing", "Journal", "Platform"],
      path: "Benchmarks/journal", swiftSettings: strict, linkerSettings: [.linkedLibrary("m")]),

    .target(
      name: "TestSupport", dependencies: ["Model", "Platform", "Transport", "Journal"],
      path: "Tests/TestSupport", swiftSettings: strict),
    tests("ModelTests", ["Model"]),
    tests("ExpressionsTests", ["Expressions", "Model", "Platform"], exclude: ["Fixtures"]),
    tests("EditingTests", ["Editing", "Model", "Platform"]),
    tests("PlatformTests", ["Platform"]),
    tests("HashingTests", ["Hashing"]),
    tests("SSHTests", ["Model", "Transport", "SSH"]),
    tests("StoreTests", ["Journal", "Postgres", "Model", "Platform"]),
    tests("SigningTests", ["Signing", "Model", "Planning", "Platform"]),
    .testTarget(
      name: "LoadingTests",
      dependencies: ["Model", "Expressions", "YAML", "Loading", "Report", "TestSupport"],
      exclude: ["Fixtures"], swiftSettings: strict, linkerSettings: [.linkedLibrary("m")]),
    tests(
      "CLITests",
      [
        "CLI", "Model", "Loading", "Planning", "Execution", "Journal", "Hashing", "Platform", "SSH",
        "Transport",
        "belay",
      ]),
    tests("ReportTests", ["Report", "Model", "Platform", "Journal", "Planning", "Execution"]),
    tests("FuzzTests", ["Model", "Expressions", "Loading", "Platform"], exclude: ["Corpus", "libfuzzer"]),
    tests(
      "DocsTests",
      ["Model", "Platform", "Expressions", "Loading", "Planning", "Report", "CLI", "belay"]),
    tests("LabTests", ["Lab", "Model", "Platform"]),
    .testTarget(
      name: "PlanningTests",
      dependencies: [
        "Model", "Hashing", "Platform", "Loading", "Planning", "Execution", "Report", "TestSupport",
      ],
      exclude: ["Fixtures"], swiftSettings: strict, linkerSettings: [.linkedLibrary("m")]),
    tests(
      "ExecutionTests",
      [
        "Model", "Platform", "Hashing", "Loading", "Planning", "Journal", "Transport", "Execution", "Report",
        "SSH",
      ]),
    tests(
      "SimulationTests",
      ["Model", "Platform", "Hashing", "Loading", "Planning", "Journal", "Transport", "Execution"]),
    tests("EndToEndTests", ["Lab", "Model", "Platform", "belay"]),
    tests("JournalTests", ["Journal", "Hashing", "Platform", "Model", "Execution"], exclude: ["Fixtures"]),
  ]
)

#if os(macOS)
  // The C library is Darwin there. This target gives it the name that the code imports.
  for target in package.targets where target.type != .system { target.dependencies.append("Glibc") }
  package.targets.append(.target(name: "Glibc"))
#endif
