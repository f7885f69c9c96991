// The rows of the job table as plain values.
#include "model/jobs/job_table.hpp"
#include "model/tables/catalogue.hpp"

namespace xvm {

template <auto Function>
struct FunctionNames<jobs::Run<Function>> : FunctionNames<Do<Function>> {};

TableView job_table_view() {
  const auto& states = state_names<jobs::JobTable>;
  return {{}, "job", rows_of<jobs::JobTable>(), {states.begin(), states.end()}, nullptr, "jobs"};
}

}  // namespace xvm
