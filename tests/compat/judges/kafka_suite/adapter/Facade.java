package conclave.suite;

import java.lang.reflect.*;
import java.util.*;
import org.mockito.*;

/** Builds an object of one of Kafka's server types. A call of a missing method ends the test. */
final class Facade<T> {
  /** An answer returns this to run the default method of Kafka's interface. */
  static final Object DEFAULT = new Object();

  interface Answer {
    Object to(Object[] arguments) throws Exception;
  }

  interface Action {
    void run(Object[] arguments) throws Exception;
  }

  private final Class<T> type;
  private final Map<String, Answer> answers = new HashMap<>();

  Facade(Class<T> type) {
    this.type = type;
    value("toString", type.getSimpleName());
    value("hashCode", hashCode());
  }

  Facade<T> answer(String method, Answer answer) {
    answers.put(method, answer);
    return this;
  }

  Facade<T> value(String method, Object value) {
    return answer(method, arguments -> value);
  }

  Facade<T> action(String method, Action action) {
    return answer(method, arguments -> {
      action.run(arguments);
      return null;
    });
  }

  T build() {
    if (type.isInterface()) {
      return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this::call));
    }
    // Mockito only creates the subclass, without running a constructor of Kafka.
    return Mockito.mock(type, Mockito.withSettings().mockMaker(MockMakers.SUBCLASS).stubOnly()
        .defaultAnswer(it -> call(it.getMock(), it.getMethod(), it.getRawArguments())));
  }

  private Object call(Object self, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("equals")) return self == arguments[0];
    Object result = answers.getOrDefault(method.getName(), any -> DEFAULT).to(arguments);
    if (result != DEFAULT) return result;
    if (type.isInterface() && method.isDefault()) {
      return InvocationHandler.invokeDefault(self, method, arguments);
    }
    throw TestCase.current.lacks(type.getSimpleName() + "." + method.getName());
  }
}
