export { addAdminCommands } from './add-admin-commands';
