package io.paceline.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.paceline.testing.GeneratedPage;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Exports;
import java.lang.module.ModuleDescriptor.Requires;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Compares docs/ARCHITECTURE.md and docs/reference/java.md with the compiled classes of all
 * modules.
 */
class ArchitectureTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String NOT_SHIPPED = "tests|tools|examples";

  private static List<Path> modules;
  private static JavaClasses classes;

  /** A dependency between two top-level directories. */
  private record Arrow(String from, String to) {}

  @BeforeAll
  static void importClasses() throws IOException {
    modules =
        find("<module>(.*)</module>", "pom.xml")
            .map(module -> ROOT.resolve(module.group(1)))
            .toList();
    List<Path> outputs =
        modules.stream()
            .filter(module -> Files.exists(module.resolve("src/main/java")))
            // Benchmarks aren't built.
            .filter(module -> !module.getFileName().toString().contains("benchmark"))
            .map(module -> module.resolve("target/classes"))
            .toList();
    assertThat(outputs).as("build the whole project first").allMatch(Files::exists);
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    classes = new ClassFileImporter().importPaths(outputs);
  }

  @Test
  void every_arrow_of_the_diagram_is_a_dependency() throws IOException {
    assertThat(dependencies()).containsAll(diagram());
  }

  @Test
  void every_dependency_follows_arrows_of_the_diagram() throws IOException {
    Set<Arrow> diagram = diagram();

    assertThat(dependencies()).allMatch(arrow -> hasPath(diagram, arrow.from, arrow.to));
  }

  @Test
  void dependencies_between_top_level_folders_point_one_way() throws IOException {
    Set<Arrow> diagram = diagram();

    assertThat(diagram).isNotEmpty().noneMatch(arrow -> hasPath(diagram, arrow.to, arrow.from));
  }

  @Test
  void native_images_get_metadata_for_the_json_types() throws IOException {
    String file =
        "src/main/resources/META-INF/native-image/io.paceline/%s/generated/reflect-config.json";
    for (Map.Entry<String, String> entry : JsonReflection.MODULES.entrySet()) {
      Path module = ROOT.resolve(entry.getKey());
      GeneratedPage.assertFileIsCurrent(
          module.resolve(file.formatted(module.getFileName())),
          JsonReflection.of(
              classes.stream().filter(type -> type.getName().matches(entry.getValue()))));
    }
  }

  @Test
  void the_catalog_has_no_network_code() {
    noClasses()
        .that(
            DescribedPredicate.describe(
                "are in the catalog module",
                (JavaClass type) -> fileOf(type).startsWith(ROOT.resolve("catalog/target"))))
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "io\\.netty\\..*|java\\.net\\.http\\..*|.*Socket(Channel)?|.*DatagramChannel")
        .check(classes);
  }

  @Test
  void the_documented_api_is_what_the_modules_export() throws IOException {
    assertThat(find("`(io\\.paceline[\\w.]*)`", "docs/reference/java.md").map(row -> row.group(1)))
        .containsExactlyInAnyOrderElementsOf(apiPackages());
  }

  /** The class path ignores exports, so only the name tells users that a package is not API. */
  @Test
  void a_package_is_either_exported_or_named_internal() {
    Set<String> exported = exportedPackages();

    assertThat(descriptors().stream().flatMap(module -> module.packages().stream()))
        .isNotEmpty()
        .allMatch(name -> exported.contains(name) != name.contains(".internal"));
  }

  @Test
  void the_file_of_signatures_is_the_compiled_api() throws IOException {
    Set<String> exported = apiPackages();
    StringBuilder text =
        new StringBuilder(
            "# Generated by ArchitectureTest, so that each change of the API shows in a diff.\n");
    for (Path module : modules) {
      List<Path> api =
          classes.stream()
              .filter(type -> exported.contains(type.getPackageName()))
              .filter(
                  type -> isAccessible(type) && fileOf(type).startsWith(module.resolve("target")))
              .sorted(comparing(JavaClass::getName))
              .map(ArchitectureTest::fileOf)
              .toList();
      if (!api.isEmpty()) {
        String folder = ROOT.relativize(module).toString().replace('\\', '/');
        text.append("\n## " + folder + "\n\n" + Signatures.of(api) + "\n");
      }
    }

    GeneratedPage.assertFileIsCurrent(Path.of("api-signatures.txt"), text.toString());
  }

  @Test
  void the_build_checks_the_javadoc_and_the_compatibility_of_every_exported_package()
      throws IOException {
    assertThat(
            find("<include>(io\\.paceline.*)</include>", "pom.xml")
                .map(include -> include.group(1)))
        .containsExactlyInAnyOrderElementsOf(apiPackages());
    assertThat(
            find("(io/paceline[\\w/]*)/\\*[,<]", "pom.xml")
                .map(include -> include.group(1).replace('/', '.')))
        .containsAll(exportedPackages());
  }

  /**
   * The compiler doesn't catch a missing {@code requires} directive, because our modules are
   * allowed to read the classpath for AutoValue.
   */
  @Test
  void descriptors_require_the_libraries_that_their_classes_use() throws IOException {
    Map<String, ModuleDescriptor> byName = new HashMap<>();
    try (Stream<Path> jars = Files.list(ROOT.resolve("examples/target/lib"))) {
      jars.flatMap(jar -> ModuleFinder.of(jar).findAll().stream())
          .forEach(jar -> byName.put(jar.descriptor().name(), jar.descriptor()));
    }
    Map<String, String> owners = new HashMap<>();
    byName.forEach((name, module) -> module.packages().forEach(each -> owners.put(each, name)));
    assertThat(descriptors()).isNotEmpty();
    for (ModuleDescriptor module : descriptors()) {
      Set<String> readable = new TreeSet<>(Set.of(module.name()));
      module.requires().forEach(required -> addReadable(required.name(), byName, readable));
      assertThat(
              classes.stream()
                  .filter(type -> module.packages().contains(type.getPackageName()))
                  .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                  .map(use -> use.getTargetClass().getPackageName())
                  .filter(owners::containsKey)
                  .map(owners::get)
                  .distinct())
          .as("the modules that %s uses", module.name())
          .isSubsetOf(readable);
    }
  }

  private static void addReadable(
      String name, Map<String, ModuleDescriptor> byName, Set<String> readable) {
    ModuleDescriptor module = byName.get(name);
    if (readable.add(name) && module != null) {
      module.requires().stream()
          .filter(required -> required.modifiers().contains(Requires.Modifier.TRANSITIVE))
          .forEach(required -> addReadable(required.name(), byName, readable));
    }
  }

  /**
   * The compiler only checks this for modules that have a descriptor. In the other modules, a
   * violation would cause failures on the module path and break the release Javadoc.
   */
  @Test
  void published_jars_use_only_packages_that_are_exported_to_them() throws IOException {
    Map<String, Predicate<String>> readers = new HashMap<>();
    for (ModuleDescriptor descriptor : descriptors()) {
      descriptor.packages().forEach(name -> readers.put(name, descriptor.name()::equals));
      for (Exports exports : descriptor.exports()) {
        readers.merge(
            exports.source(),
            reader -> !exports.isQualified() || exports.targets().contains(reader),
            Predicate::or);
      }
    }
    Set<String> violations = new TreeSet<>();
    for (Path module : modules) {
      String pom = module.resolve("pom.xml").toString();
      if (Files.exists(module.resolve("src/main/java"))
          && find("<maven.deploy.skip>true", pom).findAny().isEmpty()) {
        String name = find("<module.name>(.*)</", pom).findFirst().orElseThrow().group(1);
        classes.stream()
            .filter(type -> fileOf(type).startsWith(module.resolve("target")))
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .map(use -> use.getTargetClass().getPackageName())
            .filter(used -> !readers.getOrDefault(used, reader -> true).test(name))
            .forEach(used -> violations.add(used + " is not exported to " + name));
      }
    }

    assertThat(readers).as("packages of the modules").isNotEmpty();
    assertThat(violations).isEmpty();
  }

  /** Adding a component to a record changes its constructor, which would break callers. */
  @Test
  void no_exported_type_is_a_record() {
    Set<String> exported = exportedPackages();

    assertThat(classes)
        .filteredOn(type -> exported.contains(type.getPackageName()) && isAccessible(type))
        .isNotEmpty()
        .noneMatch(JavaClass::isRecord);
  }

  /** With fewer than three cores, the default executor starts a new thread for every task. */
  @Test
  void futures_do_not_use_the_default_executor() {
    noClasses()
        .that(
            DescribedPredicate.describe(
                "are shipped", (JavaClass type) -> !folderOf(type).matches(NOT_SHIPPED)))
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "a future gets no executor", ArchitectureTest::usesDefaultExecutor))
        .check(classes);
  }

  /** The JDK's scheduled executors silently swallow exceptions thrown by tasks. */
  @Test
  void scheduled_executors_log_failures() {
    noClasses()
        .that(
            DescribedPredicate.describe(
                "are shipped, except LoggingScheduler",
                (JavaClass type) ->
                    !folderOf(type).matches(NOT_SHIPPED)
                        && !type.getSimpleName().equals("LoggingScheduler")))
        .should()
        .callCodeUnitWhere(
            DescribedPredicate.describe(
                "a scheduled executor is created", ArchitectureTest::createsScheduledExecutor))
        .check(classes);
  }

  private static boolean createsScheduledExecutor(JavaCall<?> call) {
    return (call.getTargetOwner().getSimpleName() + "." + call.getName())
        .matches("ScheduledThreadPoolExecutor\\.<init>|Executors\\.new.*Scheduled.*");
  }

  private static boolean usesDefaultExecutor(JavaCall<?> call) {
    return call.getTargetOwner().getSimpleName().matches("CompletableFuture|CompletionStage")
        && call.getName().matches(".*(Async|Executor)")
        && call.getTarget().getRawParameterTypes().stream()
            .noneMatch(type -> type.isEquivalentTo(Executor.class));
  }

  private static Set<Arrow> diagram() throws IOException {
    return find("(?m)^ +([\\w-]+) -\\.?-> ([\\w-]+)$", "docs/ARCHITECTURE.md")
        .map(line -> new Arrow(line.group(1), line.group(2)))
        .collect(toSet());
  }

  /**
   * Returns the actual dependencies between top-level directories. Like the diagram, this omits
   * examples, tools and test helpers, which may use any module.
   */
  private static Set<Arrow> dependencies() {
    return classes.stream()
        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
        .filter(use -> classes.contain(use.getTargetClass().getName()))
        .map(use -> new Arrow(folderOf(use.getOriginClass()), folderOf(use.getTargetClass())))
        .filter(arrow -> !arrow.from.equals(arrow.to) && !arrow.from.matches(NOT_SHIPPED))
        .collect(toSet());
  }

  private static boolean hasPath(Set<Arrow> arrows, String from, String to) {
    Set<Arrow> rest = arrows.stream().filter(arrow -> !arrow.from.equals(from)).collect(toSet());
    return from.equals(to)
        || arrows.stream()
            .anyMatch(arrow -> arrow.from.equals(from) && hasPath(rest, arrow.to, to));
  }

  /** Returns the top-level folder of the class's module. */
  private static String folderOf(JavaClass type) {
    return ROOT.relativize(fileOf(type)).getName(0).toString();
  }

  private static Path fileOf(JavaClass type) {
    return Path.of(type.getSource().orElseThrow().getUri());
  }

  /**
   * Returns the exported packages, plus the API packages of the adapters and the test kit, which
   * are named after their modules.
   */
  private static Set<String> apiPackages() throws IOException {
    Set<String> packages = exportedPackages();
    for (Path module : modules) {
      if (Files.exists(module.resolve("src/main/java"))
          && module.startsWith(ROOT.resolve("adapters"))) {
        find("<module.name>(.*)</", module.resolve("pom.xml").toString())
            .forEach(name -> packages.add(name.group(1)));
      }
    }
    return packages;
  }

  private static Set<String> exportedPackages() {
    return descriptors().stream()
        .flatMap(descriptor -> descriptor.exports().stream())
        .filter(exports -> !exports.isQualified())
        .map(Exports::source)
        .collect(toCollection(TreeSet::new));
  }

  private static List<ModuleDescriptor> descriptors() {
    return modules.stream()
        .map(module -> module.resolve("target/classes"))
        .filter(output -> Files.exists(output.resolve("module-info.class")))
        .flatMap(output -> ModuleFinder.of(output).findAll().stream())
        .map(ModuleReference::descriptor)
        .toList();
  }

  /**
   * Returns whether the type and all its enclosing types are public. A type nested in a
   * package-private interface is implicitly public, but still inaccessible.
   */
  private static boolean isAccessible(JavaClass type) {
    return type.getModifiers().contains(JavaModifier.PUBLIC)
        && type.getEnclosingClass().map(ArchitectureTest::isAccessible).orElse(true);
  }

  private static Stream<MatchResult> find(String pattern, String file) throws IOException {
    return Pattern.compile(pattern).matcher(Files.readString(ROOT.resolve(file))).results();
  }
}
