package io.paceline.faults.check;

import java.util.List;

/**
 * The result of checking one guarantee.
 *
 * @param checked the number of observations that could have violated it
 * @param gaps what was checked too little for the result to mean anything
 */
public record Findings(long checked, List<Violation> violations, List<String> gaps) {
  public boolean hold() {
    return violations.isEmpty() && gaps.isEmpty();
  }
}
