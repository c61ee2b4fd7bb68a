package io.paceline.gossip.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class VectorDecodeTest {
  static List<WireVector> all() {
    return WireVector.all();
  }

  @ParameterizedTest
  @MethodSource("all")
  void every_layer_and_field_matches_the_vector(WireVector vector) throws Exception {
    assertThat((Object) new VectorRenderer(vector).render())
        .isEqualTo(PlainJson.of(withoutFilters(vector.decoded().deepCopy())));
  }

  /** Removes the decoded form of query filters, which Paceline only relays as bytes. */
  private static JsonElement withoutFilters(JsonElement json) {
    if (json.isJsonArray()) {
      json.getAsJsonArray().forEach(VectorDecodeTest::withoutFilters);
    } else if (json.isJsonObject()) {
      json.getAsJsonObject().remove("filters");
      json.getAsJsonObject().asMap().values().forEach(VectorDecodeTest::withoutFilters);
    }
    return json;
  }

  @Test
  void none_of_the_vectors_is_missing() {
    assertThat(all()).hasSize(95);
    assertThat(all()).extracting(WireVector::name).doesNotHaveDuplicates();
  }
}
