package io.vicinal.formats.registry;

import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.RegistryOptions;
import io.vicinal.formats.value.JsonArray;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Refuses values that look encrypted in JSON that names a schema but is read without a registry.
 * Only the registry knows which {@linkplain EncryptionRules fields are encrypted}.
 */
public final class Ciphertexts {
  /** Base64 of at least the 16 bytes that each of Confluent's ciphers adds. */
  private static final Pattern FORM = Pattern.compile("[A-Za-z0-9+/]{22,}+={0,2}");

  private Ciphertexts() {}

  /** Treats each field that may hold a ciphertext as ambiguous. */
  public static void refuseIn(Map<?, ?> fields, Supplier<Remedy> remedy, Ambiguities ambiguities) {
    fields.forEach((name, value) -> {
      if (mayHoldOne(value)) {
        ambiguities.refuseOrWarn(
            RegistryOptions.URL,
            Refusal.advising(
                "field '%s': %s may be encrypted, which only its schema tells; expected %s",
                name, Refusal.show(value), remedy.get()));
      }
    });
  }

  private static boolean mayHoldOne(@Nullable Object value) {
    if (value instanceof Map<?, ?> fields) {
      return fields.values().stream().anyMatch(Ciphertexts::mayHoldOne);
    }
    if (value instanceof JsonArray array) {
      return !array.isOfNumbers() && array.elements().stream().anyMatch(Ciphertexts::mayHoldOne);
    }
    return value instanceof String text && text.length() % 4 == 0 && FORM.matcher(text).matches();
  }
}
