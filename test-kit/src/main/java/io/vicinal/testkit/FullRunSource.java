package io.vicinal.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Adds cases to a parameterized test, except in a {@link Sample}. The test needs another source for
 * the cases that always run; without one, JUnit fails it.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(FullRunSource.Provider.class)
public @interface FullRunSource {
  /** The arguments of each case, separated by commas and without quotes. */
  String[] value();

  /** Splits the cases into strings, which JUnit converts to the types of the parameters. */
  final class Provider extends AnnotationBasedArgumentsProvider<FullRunSource> {
    @Override
    protected Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context, FullRunSource source) {
      return Stream.of(source.value())
          .limit(Sample.of(0, source.value().length))
          .map(row -> Arguments.of((Object[]) row.split(", *", -1)));
    }
  }
}
