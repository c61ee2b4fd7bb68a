package io.paceline.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Test;

/** Checks the architecture rules of the multicast DNS package (ADR 9). */
final class DnsArchitectureTest {
  private static final JavaClasses CLASSES = CompiledProject.classesOf("dnssd-bridge");

  @Test
  void only_browsing_uses_jmdns() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(Browser|BrowserCache|QueryWriter)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("javax.jmdns..")
        .check(CLASSES);
  }

  @Test
  void mdns_responder_has_no_io_or_clock() {
    noClasses()
        .that()
        .haveNameMatching(
            ".*\\.mdns\\.(MdnsResponder|Claims?|MdnsQueries|Responses|LinkZone|RateWindow)")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("java\\.(lang\\.(System|Thread)|(nio|net|time|util\\.concurrent)\\..*)")
        .check(CLASSES);
  }
}
