package io.paceline.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the architecture rules of the multicast DNS package (decision 9). */
final class DnsArchitectureTest {
  private static final JavaClasses CLASSES = CompiledProject.classesOf("dnssd-bridge");

  @Test
  void only_its_bridge_uses_jmdns_and_only_the_public_api() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.Jmdns\\w+(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("javax.jmdns..")
        .check(CLASSES);
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAPackage("javax.jmdns.impl..")
        .check(CLASSES);
  }

  @Test
  void mdns_responder_has_no_io_or_clock() {
    List<String> responder =
        Stream.of(
                "MdnsResponder",
                "Claim",
                "Claims",
                "MdnsQueries",
                "MulticastSender",
                "LinkZone",
                "RateWindow",
                "Browser",
                "BrowserCache")
            .map(name -> "io.paceline.dns.internal.mdns." + name)
            .toList();
    assertThat(responder).as("classes that exist").allMatch(CLASSES::contain);
    noClasses()
        .that(
            describe(
                "belong to the responder", (JavaClass type) -> responder.contains(type.getName())))
        .should()
        .dependOnClassesThat()
        .haveNameMatching("java\\.(lang\\.(System|Thread)|(nio|net|time|util\\.concurrent)\\..*)")
        .check(CLASSES);
  }
}
