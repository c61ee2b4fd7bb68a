package io.paceline.dns;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The unicast server answers from any catalog (docs/ARCHITECTURE.md). */
@AnalyzeClasses(packages = "io.paceline.dns", importOptions = DoNotIncludeTests.class)
final class DnsArchitectureTest {
  @ArchTest
  static final ArchRule onlyMdnsUsesGossip =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.paceline.dns.mdns")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.paceline.gossip..", "io.paceline.dns.mdns");

  @ArchTest
  static final ArchRule onlyBrowsingUsesJmdns =
      noClasses()
          .that()
          .haveNameNotMatching(".*\\.(Browser|SilentJmdns|Importer|DiscoveredInstance)(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("javax.jmdns..");

  @ArchTest
  static final ArchRule mdnsResponderHasNoIoOrClock =
      noClasses()
          .that()
          .haveNameMatching(
              ".*\\.mdns\\.(MdnsResponder|Claims?|Queries|Responses|LinkZone|RateWindow)")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "java\\.(lang\\.(System|Thread)|(nio|net|time|util\\.concurrent)\\..*)");
}
