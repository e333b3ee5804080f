package io.quorate.spring;

import java.util.List;
import java.util.Optional;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if {@code quorate.placement} names addresses, as one text or as a list. */
final class PlacementCondition extends SpringBootCondition {
  /**
   * Returns the addresses separated by commas; empty if the property is missing or {@code false}.
   */
  static Optional<String> addresses(Environment environment) {
    return Optional.of(String.join(
            ",",
            Binder.get(environment)
                .bind("quorate.placement", Bindable.listOf(String.class))
                .orElseGet(List::of)))
        .filter(addresses -> !addresses.isEmpty() && !addresses.equalsIgnoreCase("false"));
  }

  @Override
  public ConditionOutcome getMatchOutcome(
      ConditionContext context, AnnotatedTypeMetadata metadata) {
    return addresses(context.getEnvironment()).isPresent()
        ? ConditionOutcome.match("quorate.placement is set")
        : ConditionOutcome.noMatch("quorate.placement is not set");
  }
}
