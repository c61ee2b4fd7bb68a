package io.paceline.faults.check;

import java.util.List;

/**
 * The result of checking one guarantee.
 *
 * @param checked the number of observations that could have violated the guarantee
 * @param gaps the cases that were checked too rarely for the result to be meaningful
 */
public record Findings(long checked, List<Violation> violations, List<String> gaps) {
  public boolean hold() {
    return violations.isEmpty() && gaps.isEmpty();
  }
}
