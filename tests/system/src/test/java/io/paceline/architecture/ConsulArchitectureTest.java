package io.paceline.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import org.junit.jupiter.api.Test;

/** Enforces the dependency rules of {@code consul-agentless} from docs/ARCHITECTURE.md. */
final class ConsulArchitectureTest {
  @Test
  void internal_packages_form_no_cycle() {
    slices()
        .matching("io.paceline.consul.internal.(*)..")
        .should()
        .beFreeOfCycles()
        .check(CompiledProject.classesOf("consul-agentless"));
  }

  @Test
  void only_the_gossip_package_depends_on_gossip() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.paceline.consul.internal.gossip")
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.paceline..")
                .and(
                    resideOutsideOfPackages(
                        "io.paceline.consul..",
                        "io.paceline.catalog..",
                        "io.paceline.probes..",
                        "io.paceline.common.internal.collect",
                        "io.paceline.common.internal.concurrent",
                        "io.paceline.common.internal.files",
                        "io.paceline.common.internal.hash",
                        "io.paceline.common.internal.net",
                        "io.paceline.common.internal.ratelimit",
                        "io.paceline.common.internal.tls",
                        "io.paceline.common.internal.validation")))
        .check(CompiledProject.classesOf("consul-agentless"));
  }
}
