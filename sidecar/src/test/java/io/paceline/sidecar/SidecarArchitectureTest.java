package io.paceline.sidecar;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.paceline.gossip.GossipNode;

/** Endpoints read services from the agent's one catalog (docs/ARCHITECTURE.md). */
@AnalyzeClasses(packages = "io.paceline.sidecar", importOptions = DoNotIncludeTests.class)
final class SidecarArchitectureTest {
  @ArchTest
  static final ArchRule onlyWiringTakesTheCatalogFromTheNode =
      noClasses()
          .that()
          .haveNameNotMatching(".*\\.(Agent|ConsulIntegration|MemberServiceCatalog)(\\$.*)?")
          .should()
          .callMethod(GossipNode.class, "catalog");
}
