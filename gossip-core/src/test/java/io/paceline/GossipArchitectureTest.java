package io.paceline;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.paceline.gossip.wire.Keyring;
import io.paceline.gossip.wire.MessageCodec;
import io.paceline.gossip.wire.PacketCodec;
import io.paceline.gossip.wire.StreamCodec;
import io.paceline.gossip.wire.StreamDecoder;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Reads the table of packages in docs/ARCHITECTURE.md, and checks each of its rows. */
@AnalyzeClasses(packages = "io.paceline", importOptions = DoNotIncludeTests.class)
final class GossipArchitectureTest {
  private static final String ROOT = "io.paceline.";
  private static final List<Row> TABLE = readTable();

  /** Packages with injected time and randomness, so that runs are reproducible. */
  private static final String[] ENGINE =
      TABLE.stream().filter(Row::deterministic).map(row -> ROOT + row.name).toArray(String[]::new);

  private record Row(String name, Set<String> uses, boolean deterministic) {
    static Row parse(String line) {
      String[] cells = line.replaceAll("[` ]", "").split("\\|");
      Set<String> uses = cells[3].isEmpty() ? Set.of() : Set.of(cells[3].split(","));
      return new Row(cells[1], uses, cells[4].equals("yes"));
    }
  }

  private static List<Row> readTable() {
    try {
      // Surefire discovers the rules in Maven's own process, which has another working directory.
      Path testClasses =
          Path.of(
              GossipArchitectureTest.class
                  .getProtectionDomain()
                  .getCodeSource()
                  .getLocation()
                  .toURI());
      return Files.readAllLines(testClasses.resolve("../../../docs/ARCHITECTURE.md")).stream()
          .dropWhile(line -> !line.startsWith("| package |"))
          .takeWhile(line -> line.startsWith("|"))
          .skip(2)
          .map(Row::parse)
          .toList();
    } catch (IOException | URISyntaxException e) {
      throw new IllegalStateException("could not read the table of packages", e);
    }
  }

  @ArchTest
  static void each_package_has_a_row_and_uses_exactly_what_it_lists(JavaClasses classes) {
    Map<String, Set<String>> uses = new TreeMap<>();
    for (JavaClass type : classes) {
      Set<String> used = uses.computeIfAbsent(rowOf(type), name -> new TreeSet<>());
      type.getDirectDependenciesFromSelf().stream()
          .map(Dependency::getTargetClass)
          .filter(target -> target.getPackageName().startsWith(ROOT))
          .forEach(target -> used.add(rowOf(target)));
      used.remove(rowOf(type));
    }

    assertThat(uses).containsOnlyKeys(TABLE.stream().map(Row::name).toList());
    TABLE.forEach(row -> assertThat(uses.get(row.name)).as(row.name).isEqualTo(row.uses));
  }

  private static String rowOf(JavaClass type) {
    String name = type.getPackageName().substring(ROOT.length());
    return name.startsWith("service.") ? "service" : name;
  }

  @ArchTest
  static final ArchRule engineDoesNotKnowPacketsStreamsOrEncryption =
      noClasses()
          .that()
          .resideInAnyPackage(ENGINE)
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(
              PacketCodec.class,
              StreamCodec.class,
              StreamDecoder.class,
              MessageCodec.class,
              Keyring.class);

  @ArchTest
  static final ArchRule onlyNettyPackageKnowsNettysTransport =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.paceline.gossip.netty..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.netty.channel..", "io.netty.bootstrap..");

  @ArchTest
  static final ArchRule nothingBelowKnowsGossipNode =
      noClasses()
          .that()
          .resideInAnyPackage("io.paceline.service..", "io.paceline.gossip.*..")
          .should()
          .dependOnClassesThat()
          .haveFullyQualifiedName("io.paceline.gossip.GossipNode");

  @ArchTest
  static final ArchRule engineHasNoSocketThreadLockOrClockOfItsOwn =
      noClasses()
          .that()
          .resideInAnyPackage(ENGINE)
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("io.netty.channel..", "java.nio.channels..", "java.nio.file..")
                  .or(concurrency())
                  .or(
                      named(
                          "java.time.Clock",
                          "java.time.InstantSource",
                          "java.net.Socket",
                          "java.net.DatagramSocket",
                          "java.lang.Thread",
                          "java.util.Timer",
                          "java.util.Random",
                          "java.util.SplittableRandom",
                          "java.security.SecureRandom")));

  @ArchTest
  static final ArchRule engineUsesNoSystemClockOrRandom =
      noClasses()
          .that()
          .resideInAnyPackage(ENGINE)
          .should()
          .callMethodWhere(
              call(System.class, "nanoTime|currentTimeMillis")
                  .or(call(Math.class, "random"))
                  .or(call(UUID.class, "randomUUID"))
                  .or(call(java.time.Instant.class, "now"))
                  .or(call(java.util.random.RandomGenerator.class, "of|getDefault"))
                  .or(
                      call(Collections.class, "shuffle")
                          .and(DescribedPredicate.not(withParameters(2)))));

  /** Their iteration order differs between JVM runs, unless they have only one element. */
  @ArchTest
  static final ArchRule engineHasNoCollectionOfUnrepeatableOrder =
      noClasses()
          .that()
          .resideInAnyPackage(ENGINE)
          .should()
          .callMethodWhere(
              call(Set.class, "of")
                  .and(withParameters(2))
                  .or(call(Map.class, "of").and(withParameters(4)))
                  .or(call(Set.class, "copyOf"))
                  .or(call(Map.class, "copyOf|ofEntries")));

  @ArchTest
  static final ArchRule engineIsNotSynchronized =
      noMethods()
          .that()
          .areDeclaredInClassesThat()
          .resideInAnyPackage(ENGINE)
          .should()
          .haveModifier(JavaModifier.SYNCHRONIZED);

  /** On fewer than three cores, the default executor starts a thread for each task. */
  @ArchTest
  static final ArchRule futuresDoNotUseTheDefaultExecutor =
      noClasses()
          .should()
          .callMethodWhere(
              call(CompletableFuture.class, ".*(Async|Executor)")
                  .or(call(CompletionStage.class, ".*Async"))
                  .and(withoutExecutor()));

  private static DescribedPredicate<JavaCall<?>> withoutExecutor() {
    return DescribedPredicate.describe(
        "without an executor",
        call ->
            call.getTarget().getRawParameterTypes().stream()
                .noneMatch(type -> type.isEquivalentTo(Executor.class)));
  }

  private static DescribedPredicate<JavaClass> concurrency() {
    return resideInAnyPackage("java.util.concurrent..")
        .and(DescribedPredicate.not(named(TimeUnit.class.getName())))
        .as("java.util.concurrent but TimeUnit");
  }

  private static DescribedPredicate<JavaClass> named(String... names) {
    List<String> wanted = List.of(names);
    return DescribedPredicate.describe(
        "one of " + wanted, found -> wanted.contains(found.getName()));
  }

  private static DescribedPredicate<JavaCall<?>> call(Class<?> type, String methods) {
    return DescribedPredicate.describe(
        type.getSimpleName() + "." + methods,
        call -> call.getTargetOwner().isEquivalentTo(type) && call.getName().matches(methods));
  }

  private static DescribedPredicate<JavaCall<?>> withParameters(int atLeast) {
    return DescribedPredicate.describe(
        "with " + atLeast + " or more parameters",
        call -> {
          List<JavaClass> types = call.getTarget().getRawParameterTypes();
          return types.size() >= atLeast || (!types.isEmpty() && types.get(0).isArray());
        });
  }
}
