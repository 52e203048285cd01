#include "common/data/kafka/api.h"

namespace conclave::kafka {

const Api* FindApi(int16_t key) {
  for (const Api& api : Apis()) {
    if (api.key == ApiKey{key}) return &api;
  }
  return nullptr;
}

}  // namespace conclave::kafka
