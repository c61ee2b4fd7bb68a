package io.paceline.dns;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks the architecture rules of the multicast DNS package (ADR 9). */
@AnalyzeClasses(packages = "io.paceline.dns", importOptions = DoNotIncludeTests.class)
final class DnsArchitectureTest {

  @ArchTest
  static final ArchRule onlyBrowsingUsesJmdns =
      noClasses()
          .that()
          .haveNameNotMatching(".*\\.(Browser|BrowserCache|QueryWriter)(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("javax.jmdns..");

  @ArchTest
  static final ArchRule mdnsResponderHasNoIoOrClock =
      noClasses()
          .that()
          .haveNameMatching(
              ".*\\.mdns\\.(MdnsResponder|Claims?|MdnsQueries|Responses|LinkZone|RateWindow)")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "java\\.(lang\\.(System|Thread)|(nio|net|time|util\\.concurrent)\\..*)");
}
