package io.paceline.differential;

import io.paceline.testing.differential.DifferentialContract;
import java.util.List;

class SpringDifferentialTest extends DifferentialContract {
  SpringDifferentialTest() {
    super(
        List.of(
            RestClientHost.class, RestTemplateHost.class, WebClientHost.class, FeignHost.class));
  }
}
