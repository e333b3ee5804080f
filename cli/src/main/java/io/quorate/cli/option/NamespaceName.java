package io.quorate.cli.option;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads an option that selects a namespace. An empty variable of a script must not select
 * {@code default}.
 */
public final class NamespaceName implements ITypeConverter<String> {
  @Override
  public String convert(String name) {
    if (name.isBlank()) {
      throw new TypeConversionException(
          "the name of a namespace is empty: give a name such as 'default', or leave the option and its variable out");
    }
    return name;
  }
}
